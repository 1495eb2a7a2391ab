"""A room with sealed answers that is left open, and one with a PIN challenge that is left enrolling."""

from fabric import same

from .network import do, insist

ROOM = """name = "{name}"
profile = "household"
min_answers = 1
answers = "sealed"
pin = {pin}
[attributes]
heating = ["gas", "oil"]
[criteria]
heating = ["gas"]
[questions.wish]
text = "What do you wish for?"
"""
WISH = "A quiet heat pump"


def create(net, name, has_pin):
    kind = "with a PIN" if has_pin else "with sealed answers"
    path = net.file("room.toml", ROOM.format(name=name, pin=str(has_pin).lower()))
    do(net["host"], f"room create {path}", f"room create {kind}")
    insist(net["anna"], f"room join {name}", f"room join {kind}")


def answer(net, name):
    net["host"].one("room", "open", name)
    path = net.file("answer.toml", f'wish = "{WISH}"\n')
    insist(net["anna"], f"room answer {name} {path}", "room answer with sealed answers")


def count(net, name):
    net["host"].one("room", "close", name)
    result = do(net["host"], f"room result {name}", "room result with sealed answers")
    same(f"anna's answer is in {result}", WISH in str(result), True)


def store_sealed(net):
    for name in "anna", "ben":
        net[name].one("profile", "set", "household", "heating=gas")
    create(net, "sealed", has_pin=False)
    answer(net, "sealed")


def check_sealed(net):
    count(net, "sealed")


def store_pin(net):
    create(net, "pinned", has_pin=True)


def check_pin(net):
    insist(net["anna"], "room join pinned", "room join again with a PIN")
    answer(net, "pinned")
    count(net, "pinned")
