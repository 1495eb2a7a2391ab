"""Usage: mail.py [STEP...]

Notifications to servers that are slow, odd or without TLS, in a network of their own.
"""

import base64
import contextlib
import hmac
import http.server
import os
import socketserver
import ssl
import subprocess
import sys
import threading
import time

import steps
from fleet import check
from user import User

LAN, USER, PASSWORD = "192.0.2.5", b"ada@example.org", b"p4ss word"


class Conversation(socketserver.StreamRequestHandler):
    def say(self, line):
        self.wfile.write(line.encode() + b"\r\n")

    def ask(self, challenge):
        self.say(f"334 {base64.b64encode(challenge).decode()}")
        return base64.b64decode(self.rfile.readline())

    def logs_in(self, mechanism):
        if mechanism == "GSSAPI":
            self.ask(b"")
        if mechanism != self.server.working:
            return False
        if mechanism == "CRAM-MD5":
            return self.ask(b"<1@mail>") == USER + b" " + hmac.new(PASSWORD, b"<1@mail>", "md5").hexdigest().encode()
        return (self.ask(b"Username:"), self.ask(b"Password:")) == (USER, PASSWORD)

    def handle(self):
        self.say("220 mail")
        for line in self.rfile:
            verb, _, rest = line.decode().strip().partition(" ")
            if verb == "EHLO":
                self.say(f"250-mail\r\n250 AUTH {self.server.offers}" if self.server.offers else "250 mail")
            elif verb == "AUTH":
                self.say("235 welcome" if self.logs_in(rest) else "535 no")
            elif verb == "RCPT" and "grey" in rest:
                self.say("450 greylisted")
            elif verb == "DATA":
                self.say("354 go on")
                self.server.inbox.append(b"".join(iter(self.rfile.readline, b".\r\n")))
                self.server.closed.wait(self.server.delay)
                self.say("250 taken")
            else:
                self.say("221 bye" if verb == "QUIT" else "250 fine")


class MailServer(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, tls=None, offers="", working="LOGIN", delay=0):
        super().__init__((LAN, 0), Conversation)
        self.offers, self.working, self.delay, self.inbox, self.closed = offers, working, delay, [], threading.Event()
        self.url = f"{'smtps' if tls else 'smtp'}://{LAN}:{self.server_address[1]}"
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, *_):
        """A client may hang up."""

    def server_close(self):
        self.closed.set()
        self.shutdown()
        super().server_close()


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        if self.path == "/slow":
            time.sleep(25)
            self.send_response_only(204)
            self.end_headers()


def prepare(nodes):
    nodes.run(["openssl", "req", "-config", "/dev/null", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=mail", "-days", "2",
               "-addext", f"subjectAltName=IP:{LAN}", "-keyout", "mail.key", "-out", "mail.pem"])
    nodes.environment = {name: value for name, value in nodes.environment.items() if not name.lower().endswith("_proxy")}
    nodes.environment["SSL_CERT_FILE"] = str(nodes.folder / "mail.pem")
    (nodes.folder / "password").touch(0o600)
    (nodes.folder / "password").write_bytes(PASSWORD)
    nodes.ada("init", "--data-dir", str(nodes.folder / "ada/data"), "--no-holder")
    nodes.serve("ada")
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    tls.load_cert_chain(nodes.folder / "mail.pem", nodes.folder / "mail.key")
    return tls


@contextlib.contextmanager
def channel(nodes, name, *words):
    nodes.ada("notify", "add", *words, "--name", name)
    try:
        yield
    finally:
        nodes.ada("notify", "remove", name)


def mail(nodes, server, *options, to="ada@example.org"):
    return channel(nodes, "mail", "mail", to, "--smtp", server.url, *options)


def login(nodes):
    return "--smtp-user", USER.decode(), "--secret-file", str(nodes.folder / "password")


def complaint(nodes):
    """Of `notify test`; empty if it succeeds."""
    done = nodes.attempt("notify", "test")
    return (done.stdout + done.stderr).decode() if done.returncode else ""


def a_login_with_a_password_is_chosen(nodes, tls):
    for offers, working in ("GSSAPI LOGIN", "LOGIN"), ("CRAM-MD5 NTLM LOGIN", "LOGIN"), ("GSSAPI CRAM-MD5", "CRAM-MD5"):
        with MailServer(tls, offers, working) as server, mail(nodes, server, *login(nodes)):
            said = complaint(nodes)
            check(not said and len(server.inbox) == 1, f"mail goes through AUTH {offers} {said}")


def a_refusal_names_its_cause(nodes, tls):
    for offers, working, cause in ("GSSAPI XOAUTH2", "", "no login with a password"), ("LOGIN", "", "refused the login"):
        with MailServer(tls, offers, working) as server, mail(nodes, server, *login(nodes)):
            said = complaint(nodes)
            check(cause in said, f"AUTH {offers}: {said}")
    with MailServer(tls) as server, mail(nodes, server, to="grey@example.org,ada@example.org"):
        said = complaint(nodes)
        check("to grey@example.org now" in said and len(server.inbox) == 1, f"greylisting is no rejection: {said}")


def a_relay_without_tls_must_be_allowed(nodes, _):
    with MailServer() as server:
        with mail(nodes, server):
            check("smtp_tls=false" in complaint(nodes) and not server.inbox, "a relay gets nothing, and the hint names the key")
        done = nodes.attempt("notify", "add", "mail", "a@example.org", "--smtp", server.url, "-o", "smtp_tls=false", *login(nodes))
        check(done.returncode == 2 and b"only sent over TLS" in done.stderr, "a password cannot be sent to it")
        with mail(nodes, server, "-o", "smtp_tls=false"):
            check(not complaint(nodes) and len(server.inbox) == 1, "once it is allowed, it gets the message")


def the_web_ui_offers_such_a_relay(nodes, _):
    with MailServer() as server, User() as browser:
        browser.open(nodes.link())
        browser.press("Settings")
        browser.press("Add a notification")
        browser.choose("Kind", "Email")
        browser.choose("Send through", "A relay")
        for label, text in ("Email address", "ada@example.org"), ("Server", LAN), ("Port", server.server_address[1]):
            browser.type(label, text)
        browser.press("Add")
        browser.sees("The test message was sent")
        check(len(server.inbox) == 1, "the web UI's relay gets the test message")
    nodes.ada("notify", "remove", "mail")


@contextlib.contextmanager
def webhook(nodes, path):
    with http.server.ThreadingHTTPServer((LAN, 0), Webhook) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        with channel(nodes, "hook", "webhook", f"http://{LAN}:{server.server_port}{path}"):
            yield
        server.shutdown()


def a_slow_server_is_waited_for(nodes, tls):
    with MailServer(tls, delay=25) as server, mail(nodes, server), webhook(nodes, "/slow"):
        tests = [subprocess.Popen(nodes.command("ada", "notify", "test", name), env=nodes.environment) for name in ("mail", "hook")]
        check([test.wait() for test in tests] == [0, 0], "a mail server and a webhook may take 25 s")


def a_webhook_that_hangs_up_was_reached(nodes, _):
    with webhook(nodes, "/rude"):
        said = complaint(nodes)
        check("did not answer" in said, f"the connection is not blamed: {said}")


def the_wait_for_a_server_can_be_interrupted(nodes, tls):
    with MailServer(tls, delay=None) as server, mail(nodes, server):
        nodes.start("test", nodes.command("ada", "notify", "test"), until="")
        while not server.inbox and nodes.running["test"].poll() is None:
            time.sleep(0.1)
        check(nodes.stop("ada") == 0 and server.inbox, "the node stops in order while a server is silent")
        nodes.stop("test")


if __name__ == "__main__":
    if "QULOUD_TEST_IS_INSIDE" not in os.environ:
        if subprocess.run(["unshare", "--net", "true"], check=False).returncode:
            print("skipped: no namespaces may be made here")
            sys.exit(77)
        os.execvpe("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv], os.environ | {"QULOUD_TEST_IS_INSIDE": "1"})
    subprocess.run(f"ip link set lo up && ip address add {LAN}/32 dev lo", shell=True, check=True)
    steps.play(prepare, [
        a_login_with_a_password_is_chosen, a_refusal_names_its_cause, a_relay_without_tls_must_be_allowed,
        the_web_ui_offers_such_a_relay, a_slow_server_is_waited_for, a_webhook_that_hangs_up_was_reached,
        the_wait_for_a_server_can_be_interrupted])
