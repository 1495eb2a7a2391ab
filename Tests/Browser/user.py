"""A person at a browser, who finds everything by the words on the screen."""

import json
import sys
import tempfile
import time
from pathlib import Path

import browser
from browser import PATIENCE

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Interop"))
from fleet import Failed

PASSWORD = "correct horse battery"
# The visible controls with this name, in the dialog on top if there is one.
FIND = """((name, selector) => {
  const scope = [...document.querySelectorAll("dialog[open]")].at(-1) ?? document;
  const names = (one) => [one.ariaLabel, one.matches("select, textarea") ? null : one.innerText,
    ...[...(one.labels ?? [])].map((label) => label.innerText)].map((text) => text?.trim().split("\\n")[0]);
  return [...scope.querySelectorAll(selector)].filter((one) =>
    one.checkVisibility() && !one.matches(":disabled, [aria-busy]") && names(one).includes(name));
})"""
BUSY = "main[aria-busy], div[aria-busy], main.static"


class User(browser.Browser):
    def until(self, script, what, seconds=PATIENCE):
        try:
            return super().until(script, what, seconds)
        except browser.Failed as reason:
            raise Failed(f"{reason}\n{self.complaints()}") from None

    def _use(self, name, selector, action, number=0):
        """In one step, because a live part of the page may be drawn again between two."""
        self.until(f"(one => one && !document.querySelector('main[aria-busy]') && ({action}, true))"
                   f"({FIND}({json.dumps(name)}, {json.dumps(selector)})[{number}])", f"there is a control {name!r}")

    def press(self, name, number=0):
        self._use(name, "button, a, summary, input[type=checkbox], input[type=radio]", "one.click()", number)
        # The view changes with the next task. A link may replace the whole page meanwhile, which ends a single question.
        self.until("new Promise(resolve => setTimeout(resolve, 20, true))", "the page has reacted")

    def type(self, label, text):
        self._use(label, "input, textarea",
                  f"one.value = {json.dumps(str(text))}, one.dispatchEvent(new Event('change', {{bubbles: true}}))")

    def choose(self, label, option):
        self._use(label, "select", f"one.value = [...one.options].find(it => it.text.startsWith({json.dumps(option)})).value,"
                  "one.dispatchEvent(new Event('change', {bubbles: true}))")
        self.ask("new Promise(resolve => setTimeout(resolve, 20))")

    def attach(self, label, name, text):
        self._use(label, "input", "one.files = (files => (files.items.add("
                  f"new File([{json.dumps(text)}], {json.dumps(name)})), files.files))(new DataTransfer())")

    def sees(self, pattern):
        """Returns the match and its groups."""
        return self.until(f"document.body.innerText.match(new RegExp({json.dumps(pattern)}, 's'))", f"the page says {pattern!r}")

    def sees_no(self, pattern):
        self.until(f"!new RegExp({json.dumps(pattern)}, 's').test(document.body.innerText)", f"{pattern!r} is gone")

    def waits(self):
        self.until(f"document.querySelector('h1') && !document.querySelector({json.dumps(BUSY)})", "the view has loaded")

    def confirm(self, password=PASSWORD):
        self.sees("Confirm with your password")
        self.type("Password", password)
        self.press("Confirm")

    def set_password(self):
        self.type("New password", PASSWORD)
        self.type("Repeat the password", PASSWORD)

    def check_phrase(self, words):
        for number in self.sees(r"Word (\d+).*Word (\d+).*Word (\d+)")[1:]:
            self.type(f"Word {number}", words[int(number) - 1])

    def words(self):
        return self.until("(all => all.length && all.map(one => one.textContent))([...document.querySelectorAll('.words li')])",
                          "the phrase is shown")

    def unnamed(self):
        """The controls and drawings that a screen reader could not announce."""
        nodes = self.send("Accessibility.getFullAXTree")["nodes"]
        roles = {"button", "link", "textbox", "searchbox", "checkbox", "radio", "combobox", "spinbutton", "image", "progressbar"}
        return [node["role"]["value"] for node in nodes
                if not node["ignored"] and node["role"]["value"] in roles and not node.get("name", {}).get("value")]

    def photograph(self, folder, name):
        for variant, width, is_dark in ("light", 1180, False), ("dark", 1180, True), ("phone", 390, False):
            self.picture(folder / f"{name}-{variant}.png", width=width, dark=is_dark)

    def download(self, button, number=0):
        """The content of the file that a button saves."""
        folder = Path(tempfile.mkdtemp(dir=self.profile))
        self.send("Page.setDownloadBehavior", behavior="allow", downloadPath=str(folder))
        self.press(button, number)
        for _ in range(1500):
            files = list(folder.iterdir())
            if len(files) == 1 and files[0].suffix != ".crdownload" and not files[0].name.startswith("."):
                return files[0].read_bytes()
            time.sleep(0.1)
        raise Failed(f"{button} saved no file\n{self.text()}")
