"""anna asks, the worker ben answers with a software TPM and a stand-in for llama.cpp, and cloud is the trustee."""

import os
import subprocess

from fabric import Node, read, same, scratch, until, write

from .network import do, do_all, insist

RUNTIME = """#!/bin/sh
[ "$1" != --version ] || exec echo "version: script"
while [ "$1" != --file ]; do shift; done
sed -n 's/.*lease ends on /Until /p' "$2"
"""
QUESTION, ANSWER = "When does the lease end?", "Until 31 March 2031."


def start_tpm(net):
    os.makedirs(f"{net.root}/tpm", exist_ok=True)
    socket = f"{net.root}/tpm.sock"
    process = subprocess.Popen(
        ["swtpm", "socket", "--tpm2", "--tpmstate", f"dir={net.root}/tpm", "--flags", "not-need-init,startup-clear"]
        + ["--server", f"type=unixio,path={socket}", "--ctrl", f"type=unixio,path={socket}.ctrl"],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
    )
    net.callback(process.wait)
    net.callback(process.terminate)
    until("swtpm listens", lambda: os.path.exists(socket))


def configure(net):
    write(f"{net.root}/runtime/llama-completion", RUNTIME, 0o755)
    net["ben"].set("worker", "runtime", f"{net.root}/runtime")
    net["ben"].set("worker", "tpm", f"swtpm:path={net.root}/tpm.sock")


def run(net, options=""):
    same("the answer", insist(net["anna"], f"job run papers '{QUESTION}' {options}")["answer"].strip(), ANSWER)


def store(net, trustee="cloud"):
    host = net["host"]
    net.file("papers/lease.txt", "The lease ends on 31 March 2031.\n")
    model = net.file("papers/small.gguf", "GGUF\0" + "weights\0" * 100)
    host.one("backup", "--vault", "papers", os.path.dirname(model))
    words = ",".join(do(net["ben"], "worker enrol")["words"])
    insist(host, f"worker approve ben --unverified-tpm --words {words}")
    host.one("vault", "trust", "papers", trustee)
    do(host, f"job allow papers --model {model} --worker ben")
    do(host, f"vault entitle papers {net.card('anna')} --jobs-only", "vault entitle for a job")
    net.card("host")
    run(net, f"--proof {net.root}/whole.proof")
    do_all(host, "job list")
    # The trustee still has the record of this one.
    run(net, f"--proof {net.root}/hidden.proof --hide question")


def check_proofs(net):
    anybody = Node(scratch(), "anybody", net.program)
    for name, question in ("whole", QUESTION), ("hidden", None):
        proven = do(anybody, f"job verify {net.root}/{name}.proof --owner {net.root}/host.card")
        same(f"what {name}.proof shows", (proven.get("question"), proven["answer"].strip()), (question, ANSWER))
    do(anybody, f"job verify {net.root}/whole.proof --owner {net.root}/anna.card", "job verify of another", ok=(1,))


def check_rerun(net):
    net["host"].set("search", "runtime", f"{net.root}/runtime")
    same("the rerun", insist(net["host"], f"job verify {net.root}/whole.proof --rerun")["isRerun"], True)


def check_records(net):
    same("approved workers", [worker["name"] for worker in do_all(net["host"], "worker list")], ["ben"])
    insist(net["host"], "job list")
    listed = [(job["requester"], job["worker"], job["state"]) for job in net["host"].all("job", "list")]
    same("jobs", listed, [("Anna", "ben", "done")] * 2)


def tour(net, browser):
    check_proofs(net)
    check_records(net)
    browser.ask("GET", "attested-jobs?collect=true")
    browser.ask("POST", "proofs/verify", proof=read(f"{net.root}/whole.proof"), card=read(f"{net.root}/host.card"))
    do(net["host"], "worker revoke ben")
