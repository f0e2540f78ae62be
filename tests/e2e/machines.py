"""Machines that share nothing, as examples/ha-cluster/by-hand starts them: three masters and two nodes."""
import fcntl
import glob
import json
import os
import shutil
import subprocess
import tempfile

from cluster import ROOT, TROUPE, Failed, watched

BY_HAND = os.path.join(ROOT, "examples", "ha-cluster", "by-hand")
DATA = "/var/lib/troupe/data"  # on each machine


class Machines:
    """What by-hand leaves running."""

    def __init__(self, program=TROUPE):
        self.turn = open(BY_HAND)  # its control groups have fixed names: one test at a time
        fcntl.flock(self.turn, fcntl.LOCK_EX)
        watched.append(self)
        self.dir = tempfile.mkdtemp(prefix="troupe-machines-")
        self.work = os.path.join(self.dir, "machines")
        self.environment = dict(os.environ, TROUPE=program, TROUPE_DATA_DIR=self.work)

    def by_hand(self, option):
        return subprocess.run([BY_HAND, option], env=self.environment, capture_output=True, text=True, timeout=180)

    def disk(self, machine, *parts):
        """A file of that machine's disk, seen from here."""
        return os.path.join(self.work, machine, "disk", *parts)

    def inside(self, machine):
        """What stands before a command that runs there."""
        with open(os.path.join(self.work, machine, "pid")) as f:
            return ["nsenter", "-t", f.read().strip(), "-n", "-m", "-p", "-u", "-i", "--"]

    def on(self, machine, *command):
        done = subprocess.run([*self.inside(machine), *command], capture_output=True, text=True, timeout=60)
        if done.returncode != 0:
            raise Failed(f"{machine}: {' '.join(command)}: exit code {done.returncode}: {done.stderr.strip()}")
        return done.stdout.strip()

    def kubectl(self, machine, *words):
        return self.on(machine, "kubectl", "--kubeconfig", f"{DATA}/kubeconfig", *words)

    def status(self, machine):
        return json.loads(self.kubectl(machine, "get", "--raw", "/troupe/status"))

    def logs(self):
        return subprocess.run(["tail", "-vn", "15", *sorted(glob.glob(f"{self.work}/*/log"))], input="", capture_output=True, text=True).stdout

    def end(self):
        self.by_hand("--down")
        shutil.rmtree(self.dir, ignore_errors=True)
        self.turn.close()
