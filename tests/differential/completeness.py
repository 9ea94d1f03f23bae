"""Checks that the generator covers the server's write commands."""
import random

import commands
from generator import Generator
from processes import Sandbox, require
from workload import send_measured

ATTEMPTS = 400


def coverage_failures(program):
    """Each write command needs a template or an exclusion, and must change data in some attempt."""
    with Sandbox() as sandbox:
        port = sandbox.start_server(program, "server", ['save ""'])
        connection, replica = sandbox.connect(port), sandbox.connect(port)
        replica.send(["SYNC"])  # without a replica, the replication offset does not advance
        require("the server has a replica", lambda: connection.info("replication")["connected_slaves"] == "1")
        generator = Generator(random.Random(0), connection, (0, 1))
        generator.short_share = 0
        connection.pipeline(generator.base_data())
        templates = generator.templates + commands.templates(commands.NEVER_GIVEN_BACK, generator.known)[::-1]
        in_cluster = commands.templates(commands.NEVER_GIVEN_BACK_IN_CLUSTER, generator.known)
        covered = {commands.template_name(template) for template in templates + in_cluster} | set(commands.EXCLUDED)
        failures = [f"{name} is neither generated nor excluded"
                    for name, is_write in generator.known.items() if is_write and name not in covered]
        effective = set()
        for template in templates:
            name = commands.template_name(template)
            for _ in range(ATTEMPTS):
                if name in effective or not generator.known[name]:
                    break
                generator.enter_family()
                effective.update(send_measured(connection, generator.expand(template)))
            else:
                failures.append(f"{name} never changes data: {template}")
        return failures
