"""Certificates, SSH keys and ACL rules. The files are made once and shared by all labs."""
import re
import subprocess
from pathlib import Path

from network import SERVER_HOSTS

PASSWORD = "only-valid-inside-the-lab"
OPERATOR = "redoubt-operator"
ACL_PROFILES = {"full": ("operate", "set", "choose", "keep", "config", "fence"), "operate": ("operate",)}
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
    (directory / "password").touch(0o600)
    (directory / "password").write_text(PASSWORD + "\n")


def operator_rules(document, profile, server_type):
    """The ACL rules from docs/acl.md for a server of the type sentinel, data, cluster or replication."""
    pattern = r"^```acl (\S+) (\S+)\nACL SETUSER \S+ (.*)\n```"
    blocks = {(name, where): text for name, where, text in re.findall(pattern, Path(document).read_text(), re.M)}
    rules = []
    for name in ACL_PROFILES[profile]:
        if name not in OPTIONAL_BLOCKS and not any(name == known for known, _ in blocks):
            raise LookupError(f"{document} has no ACL block {name}")
        general = "" if server_type == "sentinel" else blocks.get((name, "data"), "")
        rules += blocks.get((name, server_type), general).replace("PASSWORD", PASSWORD).split()
    return rules
