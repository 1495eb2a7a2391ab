"""An encrypted table, under BFV keys from before the phrase was replaced."""

from fabric import same

from .network import do, insist

CSV = "kind,euros\nfood,12.50\nrent,700.00\nfood,-0.25\n"


def configure(net):
    for name in "anna", "ben":
        net[name].set("tables", "evaluate_for", ["host"])


def store(net):
    path = net.file("expenses.csv", CSV)
    insist(net["host"], f"table put expenses {path} --category kind --amount euros --at anna ben")


def check(net):
    same("tables whose key is there", do(net["host"], "bfv check")["tables"], ["expenses"])
    result = insist(net["host"], "table query expenses --where kind=food")
    same("count and sum", (result["count"], result["sum"]), (2, "12.25"))


def tour(net):
    check(net)
    do(net["host"], "table list")
    do(net["host"], "table drop expenses")
    do(net["host"], "table query expenses", "table query of no table", ok=(10,))
