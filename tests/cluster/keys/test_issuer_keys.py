"""A master follows the key rotation of an OpenID Connect issuer."""
import base64
import http.server
import json
import ssl
import threading
import time

import pytest

from tests.cluster.keys.machine import RSA, Machine, make_key, make_pair, openssl
from tests.harness import Failed, until


def encoded(data):
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


class Pages(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        issuer = self.server
        issuer.hosts.append(self.headers["Host"])
        about = {"issuer": issuer.url, "jwks_uri": issuer.url + "/keys"}
        body = json.dumps({"keys": issuer.keys} if self.path == "/keys" else about).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Issuer(http.server.ThreadingHTTPServer):
    def __init__(self, folder):
        super().__init__(("127.0.0.1", 0), Pages)
        self.folder, self.url, self.keys, self.hosts = folder, f"https://127.0.0.1:{self.server_port}", [], []
        make_pair(folder, "issuer", RSA, "", "subjectAltName=IP:127.0.0.1")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(folder / "issuer.crt", folder / "issuer.key")
        self.socket = tls.wrap_socket(self.socket, server_side=True)

    def rotate(self, name):
        """Publishes a new key instead of the old one, and returns a token that it signed."""
        key = self.folder / "signing.key"
        make_key(key, RSA)
        modulus = bytes.fromhex(openssl("rsa", "-in", key, "-noout", "-modulus").decode().split("=")[1])
        self.keys = [{"kty": "RSA", "n": encoded(modulus), "e": "AQAB", **name}]
        claims = {"iss": self.url, "aud": "troupe", "sub": "jane", "exp": int(time.time()) + 3600}
        text = ".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256", **name}, claims))
        return text + "." + encoded(openssl("dgst", "-sha256", "-sign", key, given=text.encode()))


@pytest.mark.parametrize("name", [{"kid": "same"}, pytest.param({}, marks=pytest.mark.long)],
                         ids=["same-kid", "no-kid"])
def test_a_new_key_replaces_the_old_one(tmp_path, name):
    with Issuer(tmp_path) as issuer, Machine(tmp_path) as master:
        threading.Thread(target=issuer.serve_forever, daemon=True).start()
        try:
            old = issuer.rotate(name)
            master.serve("--new-cluster", sets=(f"oidcIssuerURL={issuer.url}", "oidcClientID=troupe",
                                                f"oidcCAFile={tmp_path}/issuer.crt"))
            began = time.monotonic()
            master.kubectl("get", "--raw", "/api", token=old)
            new = issuer.rotate(name)
            until(lambda: master.kubectl("get", "--raw", "/api", token=new), 30, "the new key is fetched")
            with pytest.raises(Failed, match="logged in"):
                master.kubectl("get", "--raw", "/api", token=old)
            assert len(issuer.hosts) <= 2 * (1 + (time.monotonic() - began) // 10)
            assert set(issuer.hosts) == {issuer.url.removeprefix("https://")}
        finally:
            issuer.shutdown()
