"""Masters and nodes started by hand on loopback addresses, and keys as kubeadm leaves them."""
import os
import subprocess
from pathlib import Path
from typing import Any

from tests.harness import TROUPE, Failed, until

RSA = ("-algorithm", "RSA", "-pkeyopt", "rsa_keygen_bits:2048")


def curve(name: str) -> tuple[str, ...]:
    """Options of `openssl genpkey` for an ECDSA key."""
    return ("-algorithm", "EC", "-pkeyopt", f"ec_paramgen_curve:{name}")


def openssl(*words: str | Path, given: bytes | None = None) -> bytes:
    return subprocess.run(["openssl", *words], input=given, capture_output=True, check=True).stdout


def make_key(file: Path, kind: tuple[str, ...]) -> None:
    openssl("genpkey", *kind, "-out", file)
    file.chmod(0o600)


def make_pair(pki: Path, name: str, kind: tuple[str, ...], signer: str = "", *extensions: str) -> None:
    """NAME.key and NAME.crt: a root CA, or what the CA `signer` signs (a CA too, unless the extensions deny it)."""
    make_key(pki / f"{name}.key", kind)
    by = ["-CA", f"{pki}/{signer}.crt", "-CAkey", f"{pki}/{signer}.key"] if signer else []
    openssl("req", "-x509", "-key", pki / f"{name}.key", "-subj", f"/CN={name}", "-out", pki / f"{name}.crt", *by,
            *(word for one in extensions for word in ("-addext", one)))


def make_pki(pki: Path, kind: tuple[str, ...] = curve("P-256")) -> Path:
    """What `kubeadm init phase certs all` makes for the API server."""
    pki.mkdir(parents=True)
    leaf = "basicConstraints=CA:FALSE"
    make_pair(pki, "ca", kind)
    make_pair(pki, "front-proxy-ca", kind)
    make_pair(pki, "apiserver", curve("P-256"), "ca", leaf, "subjectAltName=DNS:api.example")
    make_pair(pki, "front-proxy-client", curve("P-256"), "front-proxy-ca", leaf)
    make_key(pki / "sa.key", kind)
    openssl("pkey", "-in", pki / "sa.key", "-pubout", "-out", pki / "sa.pub")
    return pki


def contents(*folders: Path) -> dict[Path, bytes]:
    """Every file below the folders."""
    return {file: file.read_bytes() for folder in folders for file in folder.rglob("*") if file.is_file()}


class Machine:
    """A data directory and the address 127.0.0.NUMBER. Its process ends with the `with` block."""

    def __init__(self, work: Path, number: int = 2) -> None:
        self.name, self.address = f"m{number}", f"127.0.0.{number}"
        self.dir, self.log = work / self.name, work / f"{self.name}.log"
        self.process: subprocess.Popen[bytes] | None = None

    def __enter__(self) -> "Machine":
        return self

    def __exit__(self, *_: Any) -> None:
        self.stop()

    def sets(self, role: str, *more: str) -> list[str]:
        """The --set options that place a master or node at this address."""
        own = [f"advertiseAddress={self.address}"]
        if role == "node":
            own = [f"nodeIP={self.address}", "runtime=simulated", "balancerAddress="]
        every = [f"name={self.name}", f"bindAddress={self.address}", *own, *more]
        return [word for one in every for word in ("--set", one)]

    def troupe(self, *words: str | Path) -> str:
        done = subprocess.run([TROUPE, "--data-dir", self.dir, *words], capture_output=True, text=True, timeout=60)
        if done.returncode != 0:
            raise Failed(f"troupe {words}: {done.stderr}")
        return done.stdout

    def refusal(self, *words: str | Path) -> str:
        """The message of a command that must fail at once."""
        try:
            done = subprocess.run([TROUPE, "--data-dir", self.dir, *words], capture_output=True, text=True, timeout=10)
        except subprocess.TimeoutExpired:
            raise Failed(f"troupe {words} runs, and should have refused") from None
        assert done.returncode in (1, 2), done
        return done.stderr

    def start(self, *words: str | Path, environment: dict[str, str] | None = None) -> None:
        with self.log.open("a") as log:
            self.process = subprocess.Popen([TROUPE, "--data-dir", self.dir, *words], stdout=log, stderr=log,
                                            env={**os.environ, **(environment or {})})

    def serve(self, *words: str | Path, sets: tuple[str, ...] = (), environment: dict[str, str] | None = None) -> None:
        """Starts a master and waits until it is ready."""
        self.start("master", *words, *self.sets("master", *sets), environment=environment)

        def ready() -> bool:
            assert self.process and self.process.poll() is None, self.log.read_text()
            return (self.dir / "config.yaml").exists() and self.kubectl("get", "--raw", "/readyz") == "ok"
        until(ready, 60, f"{self.name} is ready")

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def kubectl(self, *words: str | Path, token: str = "") -> str:
        """As the administrator, or with a bearer token."""
        who = [f"--kubeconfig={self.dir}/kubeconfig"]
        if token:
            who = ["--kubeconfig=/dev/null", f"--server=https://{self.address}:6443", f"--token={token}",
                   "--insecure-skip-tls-verify"]
        done = subprocess.run(["kubectl", *who, *words], capture_output=True, text=True, timeout=60)
        if done.returncode != 0:
            raise Failed(f"kubectl {words}: {done.stderr}")
        return done.stdout

    def invitation(self, *options: str) -> list[str]:
        """The options with which another machine joins."""
        return self.troupe("token", "create", "--print-join-command", *options).split()[2:]
