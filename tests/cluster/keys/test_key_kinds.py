"""Every kind of key that Kubernetes takes works as a CA and signs tokens; others are refused at the start."""
import base64
import json

import pytest

from tests.cluster.keys.machine import RSA, Machine, contents, curve, make_key, make_pair, make_pki, openssl
from tests.harness import until

ED25519 = ("-algorithm", "ED25519")


def decoded(text):
    return base64.urlsafe_b64decode(text + "==")


def as_der(signature):
    """An ECDSA signature of a token, as openssl reads it."""
    def wrapped(tag, body):
        return bytes([tag, *([0x81] if len(body) > 127 else []), len(body)]) + body
    half = len(signature) // 2
    numbers = [int.from_bytes(part, "big") for part in (signature[:half], signature[half:])]
    return wrapped(0x30, b"".join(wrapped(2, n.to_bytes(n.bit_length() // 8 + 1, "big")) for n in numbers))


@pytest.mark.parametrize("ca, signer, algorithm", [
    (RSA, RSA, "RS256"), (curve("P-384"), curve("P-384"), "ES384"), (ED25519, curve("P-521"), "ES512")],
    ids=["rsa", "p384", "ed25519-p521"])
def test_tokens_are_signed_published_and_accepted_by_a_master_that_joins(tmp_path, ca, signer, algorithm):
    with Machine(tmp_path) as first, Machine(tmp_path, 3) as second:
        pki = make_pki(first.dir / "pki", ca)
        make_key(pki / "sa.key", signer)
        (pki / "sa.pub").unlink()
        before = contents(pki)
        first.serve("--new-cluster")
        assert before.items() <= contents(pki).items()
        token = until(lambda: first.kubectl("create", "token", "default"), 30, "a token is made").strip()
        head, claims, signature = token.split(".")
        assert json.loads(decoded(head))["alg"] == algorithm
        (tmp_path / "signature").write_bytes(decoded(signature) if signer == RSA else as_der(decoded(signature)))
        openssl("dgst", f"-sha{algorithm[2:]}", "-prverify", pki / "sa.key", "-signature", tmp_path / "signature",
                given=f"{head}.{claims}".encode())

        about = json.loads(first.kubectl("get", "--raw", "/.well-known/openid-configuration"))
        assert about["id_token_signing_alg_values_supported"] == [algorithm]
        [published] = json.loads(first.kubectl("get", "--raw", "/openid/v1/jwks"))["keys"]
        assert (published["alg"], published["kid"]) == (algorithm, json.loads(decoded(head))["kid"])
        assert published.get("crv") == {"RS256": None, "ES384": "P-384", "ES512": "P-521"}[algorithm]
        numbers = b"".join(decoded(published[part]) for part in ("n" if signer == RSA else "xy"))
        assert numbers in openssl("pkey", "-in", pki / "sa.key", "-pubout", "-outform", "der")

        second.serve(*first.invitation("--master"))
        assert "serviceaccount:default:default" in second.kubectl("auth", "whoami", token=token)


def public_only(pki):
    (pki / "sa.key").write_bytes((pki / "sa.pub").read_bytes())


def with_passphrase(pki):
    (pki / "sa.key").write_bytes(openssl("pkey", "-in", pki / "sa.key", "-aes128", "-passout", "pass:word"))


@pytest.mark.parametrize("spoil, said", [
    (lambda pki: make_key(pki / "sa.key", ED25519), "sa.key: signing needs a private key"),
    (lambda pki: make_key(pki / "sa.key", curve("P-224")), "sa.key: signing needs a private key"),
    (public_only, "sa.key: signing needs a private key"),
    (with_passphrase, "sa.key: reading a key"),
    (lambda pki: make_pair(pki, "ca", (*RSA[:3], "rsa_keygen_bits:1024")), "ca.crt: its key is too short"),
    (lambda pki: make_pair(pki, "ca", curve("P-256"), "front-proxy-ca"), "ca.crt: it is an intermediate CA")],
    ids=["ed25519", "p224", "public", "passphrase", "short", "intermediate"])
def test_a_key_that_cannot_serve_is_refused_by_name(tmp_path, spoil, said):
    machine = Machine(tmp_path)
    pki = make_pki(tmp_path / "old")
    spoil(pki)
    (tmp_path / "snapshot").touch()
    assert said in machine.refusal("snapshot", "restore", tmp_path / "snapshot", "--pki", pki)
    assert said in machine.refusal("master", "--new-cluster", *machine.sets("master", f"pkiDir={pki}"))
    assert not machine.dir.exists()
