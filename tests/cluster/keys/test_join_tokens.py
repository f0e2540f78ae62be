"""A join token need not stand on a command line, and a master's token can be limited to one master."""
import shlex
from pathlib import Path

from tests.cluster.keys.machine import Machine
from tests.harness import until


def command_line(machine):
    return Path(f"/proc/{machine.process.pid}/cmdline").read_text()


def test_a_master_joins_by_the_environment_with_a_token_that_admits_nobody_else(tmp_path):
    with Machine(tmp_path) as first, Machine(tmp_path, 3) as second, Machine(tmp_path, 4) as stranger:
        first.serve("--new-cluster")
        printed = first.troupe("token", "create", "--master", "--name", second.name, "--print-join-env")
        environment = dict(line.split("=", 1) for line in shlex.split(printed))
        token, words = environment["TROUPE_TOKEN"], environment["ARGS"].split()
        assert token not in environment["ARGS"]
        knock = ["master", *words, "--token", token]
        assert "for another machine" in stranger.refusal(*knock, *stranger.sets("master"))
        second.serve(*words, environment=environment)
        assert f"with the token {token[:6]} and" in first.log.read_text() and token not in first.log.read_text()
        assert "a member of that name" in stranger.refusal(*knock, *stranger.sets("master", f"name={second.name}"))
        assert not stranger.dir.exists()


def test_the_process_list_never_keeps_the_token(tmp_path):
    with Machine(tmp_path) as master:
        master.serve("--new-cluster")
        words = master.invitation()
        at = words.index("--token")
        token, rest = words[at + 1], words[:at] + words[at + 2:]
        file = tmp_path / "token"
        file.write_text(token + "\r\n")
        ways = [["--token", token], [f"--token={token}"], ["--set", f"token={token}"], ["--token-file", file]]
        for number, way in enumerate(ways, 3):
            file.chmod(0o600)
            with Machine(tmp_path, number) as node:
                node.start("node", *rest, *way, *node.sets("node"))
                until(lambda: master.kubectl("get", "node", node.name), 60, "the node has joined")
                assert token not in command_line(node) and "--ca-hash" in command_line(node)
                assert token not in (node.dir / "config.yaml").read_text()
        file.chmod(0o644)
        late = Machine(tmp_path, 9)
        assert "chmod 600" in late.refusal("node", *rest, "--token-file", file, *late.sets("node"))
