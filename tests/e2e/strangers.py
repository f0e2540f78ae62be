"""Clients of the API beside kubectl: well-behaved ones that must not be disturbed, and what bad ones are made of."""
import http.client
import json
import os
import socket
import ssl
import subprocess
import threading
import time

from cluster import Failed, expect

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"


class Others:
    """A client that does what it always does: reads and writes that must all succeed."""

    def __init__(self, c, name, writes=True):
        self.name, self.writes = name, writes
        self.c, self.failed, self.times, self.over = c, [], [], threading.Event()
        self.thread = threading.Thread(target=self.go, daemon=True)
        self.thread.start()

    def go(self):
        host, port = self.c.endpoint()
        connection = http.client.HTTPSConnection(host, port, context=self.c.admin_tls(), timeout=10)
        n, made = 0, False
        while not self.over.is_set():
            n += 1
            started = time.monotonic()
            try:
                body = json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": self.name}, "data": {"n": str(n)}})
                kind = {"Content-Type": "application/json"}
                if made and not self.writes:
                    connection.request("GET", f"{CONFIG_MAPS}/{self.name}")
                else:
                    connection.request("PUT" if made else "POST", f"{CONFIG_MAPS}/{self.name}" if made else CONFIG_MAPS, body=body, headers=kind)
                answer = connection.getresponse()
                text = answer.read()
                if answer.status >= 300:
                    self.failed.append(f"{answer.status} {text[:200]}")
                made = True
            except OSError as why:
                self.failed.append(str(why))
                connection.close()
            self.times.append(time.monotonic() - started)

    def end(self):
        self.over.set()
        self.thread.join()
        expect(len(self.times) > 20, "others did something meanwhile")
        expect(not self.failed, f"others were disturbed: {self.failed[:3]}")


class Api:
    """Requests as an identity, straight to the balancers."""

    def __init__(self, c, context=None):
        self.c, self.context, self.fields = c, context or c.admin_tls(), {}

    def text(self, method, path, body=None, kind="application/json"):
        """Status and body as they came."""
        host, port = self.c.endpoint()
        connection = http.client.HTTPSConnection(host, port, context=self.context, timeout=20)
        try:
            connection.request(method, path, body=body, headers={**self.fields, **({"Content-Type": kind} if body is not None else {})})
            answer = connection.getresponse()
            text = answer.read().decode(errors="replace")
        finally:
            connection.close()
        return answer.status, text

    def ask(self, method, path, body=None, kind="application/json"):
        status, text = self.text(method, path, body, kind)
        return status, json.loads(text) if text.startswith("{") else text

    def refused(self, code, reason, words, method, path, body=None, kind="application/json"):
        """The request gets a Status with this code and reason whose message has the words."""
        got, status = self.ask(method, path, body, kind)
        what = f"{method} {path}"
        expect(got == code, f"{what}: code {got} instead of {code}: {str(status)[:300]}")
        expect(isinstance(status, dict) and status.get("kind") == "Status" and status.get("code") == code, f"{what}: no Status: {status}")
        expect(status.get("reason") == reason, f"{what}: reason {status.get('reason')} instead of {reason}: {status.get('message')}")
        for word in words:
            expect(word in status["message"], f"{what}: '{word}' is not in the message '{status['message']}'")


def config_map(name, **more):
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, **more}


def certificate(directory, name, subject):
    """A self-signed certificate of somebody else."""
    key, cert = os.path.join(directory, f"{name}.key"), os.path.join(directory, f"{name}.crt")
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
                    "-subj", subject, "-keyout", key, "-out", cert], check=True, capture_output=True)
    return cert, key


def trusting_none(cert=None, key=None):
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    if cert:
        context.load_cert_chain(cert, key)
    return context


def closed_within(connection, seconds, what):
    """The peer ends the connection; what it says before does not matter."""
    connection.settimeout(seconds)
    try:
        while connection.recv(4096):
            pass
    except (ssl.SSLError, ConnectionError):
        return
    except socket.timeout:
        raise Failed(f"{what}: the connection still stands after {seconds} s")
