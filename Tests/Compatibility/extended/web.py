"""Settings that were made in the web UI, with its certificate, a session and a channel's secret."""

import os

from fabric import digest, same
from stored import days_old
from story import PASSWORD

from .browser import Browser
from .servers import answering

PORT, CHANNEL_PORT, SECRET = 24260, 24261, "only-for-this-fixture"
SET = {"excludes": ["*.tmp"], "keep.daily": ["7"]}


def serve(net):
    net.notified = []
    net.enter_context(answering(CHANNEL_PORT, lambda headers, _: net.notified.append(str(headers))))


def configure(net):
    for key, value in ("enabled", True), ("listen", f"127.0.0.1:{PORT}"), ("own_certificate", True):
        net["host"].set("page", key, value)


def sign_in(net):
    browser = Browser(net["host"], PORT)
    browser.key = browser.ask("POST", "session", password=PASSWORD)["key"]
    return browser


def music(settings):
    return next(one["values"] for one in settings["sets"] if one["name"] == "music")


def store(net):
    browser = Browser(net["host"], PORT)
    browser.key = browser.ask("POST", "session", code=net["host"].one("page")["code"])["key"]
    browser.ask("POST", "password", newPassword=PASSWORD)
    browser = sign_in(net)
    top = os.path.dirname(net.file("music/song.txt", "la la la\n"))
    browser.change("sets/add", name="music", values={"paths": [top], **SET})
    url = f"http://127.0.0.1:{CHANNEL_PORT}/topic"
    browser.change("channels/add", name="phone", values={"ntfy": [url]}, secret=SECRET)
    browser.change("settings", values={"node.label": ["attic"]})
    settings = browser.ask("GET", "settings")
    net.expected["web"] = {
        "session": browser.key,
        "certificate": digest(f"{net['host'].data}/page.pem"),
        "set": {key: music(settings)[key] for key in SET},
    }


def check(net):
    stored, browser = net.expected["web"], sign_in(net)
    settings = browser.settings()
    same("the label", settings["values"]["node.label"], ["attic"])
    same("the set", {key: music(settings).get(key) for key in SET}, stored["set"])
    net.notified.clear()
    browser.ask("POST", "channels/test", name="phone")
    same("the channel got its secret", any(SECRET in headers for headers in net.notified), True)
    if days_old(net.expected) < 300:  # the node renews it later
        same("the certificate", digest(f"{net['host'].data}/page.pem"), stored["certificate"])
    if days_old(net.expected) < 29:  # a session lasts 30 days
        browser.key = stored["session"]
        browser.ask("GET", "settings")


def check_recovered(net):
    same("sets", sorted(one["name"] for one in net["host"].all("sets")), ["music", "shrinking"])
