"""Signs in to a node's web UI, and awaits the jobs that it starts."""

from extended.browser import Browser
from fabric import Wrong
from story import PASSWORD


def configure(node, port):
    for key, value in ("enabled", True), ("listen", f"127.0.0.1:{port}"), ("own_certificate", True):
        node.set("page", key, value)


def set_password(node, port):
    browser = Browser(node, port)
    browser.key = browser.ask("POST", "session", code=node.one("page")["code"])["key"]
    browser.key = browser.ask("POST", "password", newPassword=PASSWORD)["key"]
    return browser


def job(browser, path, /, **body):
    """Starts one, which has to end without a problem."""
    number = browser.ask("POST", path, **body)["job"]
    jobs = browser.await_answer("jobs", lambda jobs: any(one["job"] == number and one["isDone"] for one in jobs))
    ended = next(one for one in jobs if one["job"] == number)
    if ended["hasProblem"]:
        raise Wrong(f"the job of {path}: {ended['text']}")
