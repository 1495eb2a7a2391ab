"""Chromium without a window, driven over a pipe by the DevTools protocol: nothing but Python's own library."""

import base64
import json
import os
import select
import shutil
import subprocess
import tempfile
import time

# Seconds after which a wait counts as failed.
PATIENCE = int(os.environ.get("QULOUD_TEST_PATIENCE", 600 if "QULOUD_SANITIZER" in os.environ else 150))


class Failed(Exception):
    pass


class Browser:
    """One browser with a profile of its own, and one tab."""

    def __init__(self, *flags, inside=()):
        """inside: a command that runs the browser, for instance in another network namespace."""
        program = shutil.which("chromium-headless-shell")
        if not program:
            raise Failed("Chromium is missing: apt-get install chromium-headless-shell")
        self.profile = tempfile.mkdtemp(prefix="quloud-browser-")
        (their_in, self.out), (self.into, their_out) = os.pipe(), os.pipe()

        def pipes():
            # Where Chromium looks for them. Moved away first: they may be in each other's place.
            ends = [os.dup2(end, 100 + index) for index, end in enumerate((their_in, their_out))]
            for number, end in enumerate(ends, 3):
                os.dup2(end, number, inheritable=True)
        self.process = subprocess.Popen(
            [*inside, program, "--no-proxy-server", "--remote-debugging-pipe", "--no-sandbox", "--disable-gpu", "--no-first-run",
             "--disable-dev-shm-usage", "--disable-background-networking", "--hide-scrollbars",
             # Without a GPU, drawing a spinner costs more than the node does.
             "--force-prefers-reduced-motion", "--fake-vsync-rate=20",
             f"--user-data-dir={self.profile}", f"--disk-cache-dir={self.profile}/cache", *flags, "about:blank"],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, preexec_fn=pipes,
            close_fds=False, env=os.environ | {"HOME": self.profile})
        os.close(their_in)
        os.close(their_out)
        self.number, self.session, self.rest, self.events = 0, None, b"", []
        while not (pages := [one for one in self.send("Target.getTargets")["targetInfos"] if one["type"] == "page"]):
            time.sleep(0.05)
        self.session = self.send("Target.attachToTarget", targetId=pages[0]["targetId"], flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Log", "Network"):
            self.send(f"{domain}.enable")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        # The browser ends when its pipe is closed. A signal would only reach Debian's wrapper script.
        os.close(self.out)
        os.close(self.into)
        try:
            self.process.wait(30)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        shutil.rmtree(self.profile, ignore_errors=True)

    def send(self, method, **parameters):
        """What the browser answers. Events that come meanwhile are kept."""
        self.number += 1
        message = {"id": self.number, "method": method, "params": parameters}
        if self.session:
            message["sessionId"] = self.session
        os.write(self.out, json.dumps(message).encode() + b"\0")
        end = time.monotonic() + PATIENCE
        while time.monotonic() < end:
            answer = self.receive(end - time.monotonic())
            if answer and answer.get("id") == self.number:
                if "error" in answer:
                    raise Failed(f"{method}: {answer['error']['message']}")
                return answer["result"]
            if answer:
                self.events.append(answer)
        raise Failed(f"no answer to {method}")

    def receive(self, seconds):
        while b"\0" not in self.rest:
            if not select.select([self.into], [], [], max(0, seconds))[0]:
                return None
            more = os.read(self.into, 1 << 20)
            if not more:
                raise Failed("the browser has ended")
            self.rest += more
        line, self.rest = self.rest.split(b"\0", 1)
        return json.loads(line)

    # What a person does

    def open(self, address):
        self.send("Page.navigate", url="about:blank")
        answer = self.send("Page.navigate", url=address)
        if "errorText" in answer:
            raise Failed(f"{address}: {answer['errorText']}")
        self.until("document.readyState === 'complete' && location.href !== 'about:blank'", "the page is loaded")

    def ask(self, script):
        """What an expression comes to, or its promise."""
        answer = self.send("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True, userGesture=True)
        if "exceptionDetails" in answer:
            raise Failed(f"{script}: {answer['exceptionDetails'].get('exception', {}).get('description', 'failed')}")
        return answer["result"].get("value")

    def until(self, script, what, seconds=PATIENCE):
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            try:
                # A part of the page has no value, and is there.
                if value := self.ask(f"(it => it instanceof Node || it)({script})"):
                    return value
            except Failed:
                pass                                        # the page may be on its way to the next one
            time.sleep(0.05)
        raise Failed(f"not within {seconds} s: {what}\n{self.ask('document.body.innerText')}")

    def click(self, selector):
        self.until(f"document.querySelector({json.dumps(selector)})", f"there is {selector}")
        self.ask(f"document.querySelector({json.dumps(selector)}).click()")

    def text(self, selector="body"):
        return self.ask(f"document.querySelector({json.dumps(selector)})?.innerText ?? ''")

    def complaints(self):
        """What the browser's console has against the page."""
        found = []
        for event in self.events:
            if event.get("method") == "Runtime.exceptionThrown":
                found.append(event["params"]["exceptionDetails"].get("exception", {}).get("description", "an exception"))
            if event.get("method") == "Log.entryAdded" and event["params"]["entry"]["level"] == "error":
                found.append(event["params"]["entry"]["text"])
        return found

    def picture(self, path, width=1100, scale=1, dark=False, selector=None):
        """The whole page, as it is on a screen so wide."""
        self.send("Emulation.setEmulatedMedia", features=[
            {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}])
        self.send("Emulation.setDeviceMetricsOverride", width=width, height=760, deviceScaleFactor=scale, mobile=width < 600)
        time.sleep(0.3)
        size = self.send("Page.getLayoutMetrics")["cssContentSize"]
        self.send("Emulation.setDeviceMetricsOverride", width=width, height=min(int(size["height"]), 6000), deviceScaleFactor=scale,
                  mobile=width < 600)
        clip = {"x": 0, "y": 0, "width": width, "height": min(size["height"], 6000), "scale": 1}
        image = self.send("Page.captureScreenshot", format="png", captureBeyondViewport=True, clip=clip)["data"]
        with open(path, "wb") as file:
            file.write(base64.b64decode(image))
