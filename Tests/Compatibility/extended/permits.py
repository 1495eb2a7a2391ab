"""A repair token that was revoked, and a guest who was admitted."""

from fabric import noise, same
from stored import days_old

from .network import do

GUEST = noise("guest", 32).hex()


def store(net):
    net["host"].one("delegate", "add", "ben")
    do(net["host"], "delegate revoke ben")
    do(net["ben"], f"friends admit {GUEST}")


def check(net):
    given, held = net["host"].one("delegate")["given"], net["ben"].one("delegate")["held"]
    if days_old(net.expected) < 300:  # the token would have lasted a year
        same("the token, at its owner and its delegate", [token["state"] for token in given + held], ["revoked"] * 2)
    if days_old(net.expected) < 6:  # an admission lasts a week
        same("guests", [guest["node"] for guest in net["ben"].one("friends")["guests"]], [GUEST])
