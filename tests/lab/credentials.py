"""Certificates, SSH keys and ACL rules. The files are made once and shared by all labs."""
import re
import subprocess
from pathlib import Path

from network import SERVER_HOSTS

PASSWORD = "only-valid-inside-the-lab"
SENTINEL_PASSWORD = "only-valid-for-the-sentinels"
OPERATOR = "redoubt-operator"
ACL_PROFILES = {"full": ("operate", "set", "choose", "keep", "config", "fence"), "operate": ("operate",)}
ACL_PROFILES["rewrite"] = (*ACL_PROFILES["full"], "rewrite")
OPTIONAL_BLOCKS = {"fence"}


def create(directory):
    def certificate(name, *options):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1",
                        "-nodes", "-days", "2", "-subj", f"/CN={name}", "-keyout", f"{name}.key",
                        "-out", f"{name}.crt", *options], cwd=directory, check=True, capture_output=True)

    names = ",".join(["DNS:master"] + [f"IP:{address}" for address in SERVER_HOSTS.values()])
    certificate("ca")
    certificate("lab", "-CA", "ca.crt", "-CAkey", "ca.key", "-addext", f"subjectAltName={names}",
                "-addext", "basicConstraints=critical,CA:FALSE")
    for name in ("ssh_host", "ssh_user"):
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory / name], check=True)
    (directory / "known_hosts").write_text("* " + (directory / "ssh_host.pub").read_text())
    for name, password in (("password", PASSWORD), ("sentinel-password", SENTINEL_PASSWORD)):
        (directory / name).touch(0o600)
        (directory / name).write_text(password + "\n")


def server_settings(layout, server_type):
    """The configuration lines of a password layout. The lab, the writers and the Sentinels always have ACL users."""
    if layout == "none":
        return "protected-mode no"
    password = SENTINEL_PASSWORD if (layout, server_type) == ("separate", "sentinel") else PASSWORD
    lines = "user default off" if layout == "acl" else f"requirepass {password}"
    if server_type != "sentinel":
        lines += f"\nmasterauth {PASSWORD}" + ("\nmasteruser replication" if layout == "acl" else "")
    return lines


def redoubt_options(spec):
    shared = spec.shared
    tls = ["--tls", "--cacert", f"{shared}/ca.crt", "--cert", f"{shared}/lab.crt", "--key", f"{shared}/lab.key"]
    password = ["--pass-file", f"{shared}/password"]
    return (tls if spec.tls else []) + {
        "acl": [*password, "--user", OPERATOR, "--sentinel-user", OPERATOR, "--sentinel-pass-file", password[1]],
        "one": password,
        "separate": [*password, "--sentinel-pass-file", f"{shared}/sentinel-password"],
        "none": []}[spec.passwords]


def operator_rules(document, profile, server_type):
    """The ACL rules from docs/security.md for a server of the type sentinel, data, cluster or replication."""
    pattern = r"^```acl (\S+) (\S+)\nACL SETUSER \S+ (.*)\n```"
    blocks = {(name, where): text for name, where, text in re.findall(pattern, Path(document).read_text(), re.M)}
    rules = []
    for name in ACL_PROFILES[profile]:
        if name not in OPTIONAL_BLOCKS and not any(name == known for known, _ in blocks):
            raise LookupError(f"{document} has no ACL block {name}")
        general = "" if server_type == "sentinel" else blocks.get((name, "data"), "")
        rules += blocks.get((name, server_type), general).replace("PASSWORD", PASSWORD).split()
    return rules
