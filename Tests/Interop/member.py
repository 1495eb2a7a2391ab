"""A member of a Quloud fabric, written from docs/spec/protocol/ alone."""

import argparse
import sys

import joining
import owner
import recovery
import sharing
import vectors
from backup import Backup, vault_secrets
from fabric import Fabric, State
from holder import Holder
from keys import Owner, words
from nats import Broken
from sodium import Refused


def join(arguments):
    state = State(arguments.state)
    welcome = joining.join(arguments.address, arguments.code, state.node)
    state.keep(arguments.address, welcome)
    roster = Fabric(state).roster()
    print(f"joined {welcome.host_name} as {welcome.name}, with {len(roster.members) - 1} others")


def hold(arguments):
    state = State(arguments.state)
    Holder(Fabric(state), state.folder / "held", label=arguments.label).serve()


def store(arguments):
    state = State(arguments.state)
    owner.store(Fabric(state), state.owner, arguments.file, arguments.copies)


def backup(arguments):
    state = State(arguments.state)
    run = Backup(Fabric(state), state.owner, vault_secrets(state.vault, state.owner), arguments.copies)
    snapshot = run.make(arguments.folder)
    print(f"snapshot {snapshot.number}: {snapshot.files} files, {snapshot.size} bytes. The owner's words:")
    print(*words.encode(state.owner.root))


def recover(arguments):
    """The words come from standard input: arguments can be seen by others."""
    root = words.decode(sys.stdin.read().split())
    snapshot = recovery.recover(Fabric(State(arguments.state)), Owner(root), arguments.folder)
    print(f"restored snapshot {snapshot.number} of {snapshot.host}: {snapshot.files} files, {snapshot.size} bytes")


def read(arguments):
    """The words come from standard input."""
    shared = sharing.read_share(Fabric(State(arguments.state)), sys.stdin.read().split(), arguments.folder)
    print(f"read {shared.files} files, {shared.size} bytes")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    def command(run, about, *options):
        one = commands.add_parser(run.__name__, help=about)
        one.set_defaults(run=run)
        for name, help in options:
            one.add_argument(name, help=help)
        return one

    command(join, "join a fabric with a code", ("address", "host:port of the broker"), ("code", "as in 7-river-ladder"))
    command(hold, "keep chunks for others").add_argument("--label", default="")
    command(store, "place a file on holders, audit them, and read it back", ("file", "to store")) \
        .add_argument("--copies", type=int, default=1)
    command(backup, "back up a folder, and show the words that bring it back", ("folder", "to back up")) \
        .add_argument("--copies", type=int, default=1)
    command(recover, "bring back an owner's files from 24 words on standard input", ("folder", "that is made for them"))
    command(read, "bring what an owner shares, from 12 words on standard input", ("folder", "that is made for it"))
    one = commands.add_parser("vectors", help="check the protocol's test vectors")
    one.set_defaults(run=lambda arguments: vectors.check())
    for one in commands.choices.values():
        one.add_argument("--state", default="member", help="the folder of this member")
    arguments = parser.parse_args()
    try:
        arguments.run(arguments)
    except (Refused, Broken, OSError) as error:
        sys.exit(f"{type(error).__name__}: {error}")


if __name__ == "__main__":
    main()
