"""A broker cluster of `host` and two co-hosts."""

from fabric import until

from .network import do

CO_HOSTS = {"anna": 24230, "ben": 24240}


def is_whole(node):
    status = node.one("hub", "status", ok=None)
    states = {host["name"]: host["state"] for host in status.get("hosts", [])}
    return states == dict.fromkeys(("host", *CO_HOSTS), "online") and status.get("replicas") == 3


def await_whole(net):
    until("three hosts are online, with three replicas of each stream", lambda: is_whole(net["host"]), 150)


def store(net):
    for name, port in CO_HOSTS.items():
        do(net[name], f"hub offer 127.0.0.1:{port} --route-port {port + 1}")
    do(net["host"], "hub add anna ben")
    await_whole(net)
    do(net["host"], "hub status", "hub status of a cluster")


def tour(net):
    do(net["host"], "hub remove anna", "hub remove that leaves two hosts", ok=(2,))
    do(net["host"], "hub remove anna ben")
    do(net["anna"], "hub offer --cancel", "hub offer --cancel", ok=None)
