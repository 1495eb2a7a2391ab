"""The guards know a place under each of its names, and protect root's files together with their folder."""

import json
import os
import re
import stat
import struct

from disks import Disk
from openapi import Client as Browser
from own_stores import new_machine
from restore_helper import ADA, Client, attributes, state
from story import expect

AS_NODE = "setpriv --reuid=quloud --regid=quloud --init-groups"
TOKEN = "t" * 40
HOMES = """
    systemd-sysusers --inline 'u bob 1001 - /home/bob' 'u cy 1002 - /home/cy'
    install -d -o bob /mnt/homes /mnt/homes/bob /mnt/homes/bob/.ssh /mnt/keys
    ln -s /mnt/homes/bob /home/bob
    install -d -o cy /home/cy /mnt/homes/cy /mnt/homes/cy/.ssh /mnt/homes/cy/.vim /mnt/homes/vim
    mount --bind /mnt/homes/cy /home/cy
    install -d /home/DOMAIN; install -d -o 5000 /home/DOMAIN/eve /home/DOMAIN/eve/.ssh
    install -d -o ada /home/ada/.ssh /mnt/homes/unknown /mnt/homes/unknown/.ssh
    ln -s /mnt/keys/ada /home/ada/.ssh/authorized_keys
    for home in /mnt/homes/bob /mnt/homes/cy /home/DOMAIN/eve /mnt/homes/unknown; do
        for name in .ssh/authorized_keys .vimrc notes; do echo saved >$home/$name; chown --reference $home $home/$name; done
    done
    echo saved >/mnt/keys/ada; chown ada /mnt/keys/ada"""


def default_list(user):
    entries = (0x01, 7, -1), (0x02, 7, user), (0x04, 5, -1), (0x10, 7, -1), (0x20, 5, -1)
    return struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)


def story(internet):
    nas = new_machine(internet, "nas")
    Disk(internet, "usb").plug(nas, "/mnt/usb")
    shell = nas.namespaces.shell
    nas.sudo("quloud init")
    nas.start()
    nas.sudo("quloud stores add usb /mnt/usb")

    def through_helper(arguments, status):
        """As the web UI does it: the node restores, and asks the helper."""
        return nas.sudo(f"{AS_NODE} env -C / quloud restore latest --to / --overwrite --undoable --owners names {arguments}", status)

    def preview():
        return through_helper("--delete --dry-run --json", 0).objects[-1]

    def no_login_returns_to_a_home_under_another_name():
        shell(HOMES)
        nas.sudo("quloud backup /mnt/homes /mnt/keys /home/DOMAIN")
        homes = "/mnt/homes/bob", "/mnt/homes/cy", "/home/DOMAIN/eve", "/mnt/homes/unknown"
        withdrawn = [f"{home}/.ssh/authorized_keys" for home in homes] + [f"{home}/.vimrc" for home in homes[:3]] + ["/mnt/keys/ada"]
        wanted = [f"{home}/notes" for home in homes] + ["/mnt/homes/unknown/.vimrc"]
        shell("rm " + " ".join(withdrawn + wanted))
        changes = preview()
        expect(sorted(changes["refused"]["paths"]) == sorted(withdrawn), f"the preview leaves them to root: {changes}")
        through_helper("", 3).says("only root can restore this")
        back = [path for path in withdrawn + wanted if nas.path(path).exists()]
        expect(back == wanted, f"only the other files are back: {back}")
        with Client(nas).begin() as client:
            reply = client.ask("makeSymlink", path="/mnt/homes/unknown/.config", target="/srv", attributes=attributes())
            expect("redirect" in str(reply.get("error")), f"no link takes the place of .config: {reply}")

    def a_folder_that_was_given_to_root_stays_as_it_is():
        shell("""install -d -o ada /srv/app /srv/app/conf.d /srv/app/plugins /srv/empty; cd /srv/app
            for name in compose.yaml compose.override.yaml conf.d/a plugins/a ../empty/a; do install -o ada /etc/hosts $name; done""")
        nas.sudo("quloud backup /srv/app /srv/empty")
        shell("cd /srv/app; rm -r compose.override.yaml conf.d/a plugins ../empty/a; chown -R root: . ../empty")
        before, changes = state(nas, "/srv"), preview()
        expect(changes["added"]["count"] == 0 and "/srv/app/compose.override.yaml" in changes["refused"]["paths"], str(changes))
        through_helper("", 3).says("root's f")
        with Client(nas).begin() as client:
            for wanted in attributes(0o1777, user=0), attributes(0o755), attributes(0o775, user=0):
                for folder in "/srv/app", "/srv/empty":
                    expect(client.does("finishDirectory", path=folder, attributes=wanted)["notes"], "the refusal is named")
        expect(state(nas, "/srv") == before, "nothing has changed")
        nas.sudo(changes["rootCommand"])
        expect(nas.path("/srv/app/compose.override.yaml").exists(), "root's command restores it")

    def the_advice_for_root_brings_a_capability_back():
        program, name = nas.path("/srv/tools/probe"), "security.capability"
        shell("install -d -o ada /srv/tools; install -o ada /etc/hosts /srv/tools/probe")
        os.setxattr(program, name, struct.pack("<5I", 0x02000001, 1 << 13, 0, 0, 0))
        saved = os.getxattr(program, name)
        nas.sudo("quloud backup /srv/tools")
        program.unlink()
        told = nas.sudo(f"{AS_NODE} env -C / quloud restore latest --to / --undoable", 3)
        expect(name not in os.listxattr(program), "the helper sets no capability")
        advice = re.search(r"`sudo (quloud restore .*?)`; .* add (--\w+)", told.text)
        expect(advice, f"the command comes with the option that it needs: {told.text}")
        nas.sudo(" ".join(advice.groups()))
        expect(os.getxattr(program, name) == saved, "root's restore sets it")

    def the_target_of_roots_restore_is_not_the_services():
        nas.sudo("quloud restore latest --to /srv/new/target")
        expect(shell("stat -c %U:%G /srv/new /srv/new/target").split() == ["root:root"] * 2, "both new folders are root's")

    def a_new_disk_takes_its_owner_and_files():
        for disk in Disk(internet, "old"), Disk(internet, "new"):
            disk.plug(nas, "/mnt/data")
            if not nas.path("/mnt/data.saved").exists():
                shell("touch /mnt/data.saved; rmdir /mnt/data/lost+found; chown ada /mnt/data; install -o ada /etc/hosts /mnt/data/a")
                nas.sudo("quloud backup /mnt/data")
                disk.unplug()
        expect(preview()["refused"]["count"] == 0, "the preview expects no refusal")
        through_helper("", 0)
        expect(shell("stat -c %U /mnt/data /mnt/data/a").split() == ["ada", "ada"], "both are ada's again")
        for _ in range(2):
            with Client(nas) as client:
                newest = client.does("restores")["restores"][0]["id"]
            nas.sudo(f"{AS_NODE} env -C / quloud restores undo {newest}")
            expect(not (disk.path / "a").exists() and shell("stat -c %U /mnt/data") == "root\n", "the undo takes both back")
            through_helper("", 0)

    def no_default_acl_lets_the_node_delete_later_files():
        own, group = (int(shell(f"id {which} quloud")) for which in ("-u", "-g"))
        shell("install -d -o ada /srv/inbox; install -o ada /etc/hosts /srv/inbox/a")
        listed = {"name": "system.posix_acl_default"}
        with Client(nas).begin() as client:
            client.does("makeDirectory", path="/srv/fresh", isReset=True)
            for folder, user in ("/srv/inbox", own), ("/srv/fresh", own), ("/srv/fresh", 1001):
                wanted = attributes(0o755, acl=default_list(user))
                wanted["xattrs"][0] |= listed
                notes = client.does("finishDirectory", path=folder, attributes=wanted).get("notes")
                is_set = listed["name"] in os.listxattr(nas.path(folder))
                expect(is_set == (user != own) != bool(notes), f"{folder} with an ACL for {user}: {notes}")
            client.ask("finishDirectory", path="/srv/inbox", attributes=attributes(0o2755) | {"group": group})
        inbox = nas.path("/srv/inbox").stat()
        expect((inbox.st_uid, stat.S_IMODE(inbox.st_mode)) == (ADA, 0o755), "nor do later files get the node's group")

    def the_preview_says_who_gets_a_former_users_file():
        shell("""systemd-sysusers --inline 'u gone 1500'; install -d -o ada /srv/private
            install -m 600 -o 1400 /etc/hosts /srv/private/unnamed; install -m 600 -o gone /etc/hosts /srv/private/named""")
        nas.sudo("quloud backup /srv/private")
        shell("rm /srv/private/*")
        expect("warnings" not in preview(), "nobody else has those numbers yet")
        shell("sed -i /^gone:/d /etc/passwd; systemd-sysusers --inline 'u dan 1400' 'u fay 1500:1500'")
        for options in "--dry-run", "--delete --dry-run":
            told = through_helper(options, 0)
            told.says("1 item of a user whom the snapshot does not name would belong to dan")
            told.says("1 item of user gone would belong to fay")

    def the_nodes_own_folders_are_known_through_a_bind_mount():
        """As in a container that also sees the folder with its volumes."""
        shell("""install -d -o ada /mnt/volumes /mnt/volumes/config /mnt/volumes/data
            install -o quloud /etc/hosts /mnt/volumes/config/node.toml""")
        planted = nas.json("quloud backup /mnt/volumes")[-1]["snapshot"]
        nas.stop()
        shell("mount --bind /etc/quloud /mnt/volumes/config; mount --bind /var/lib/quloud /mnt/volumes/data")
        nas.write("/etc/quloud/token", TOKEN)
        shell("chown quloud /etc/quloud/token")
        nas.sudo("quloud config set page.token_file /etc/quloud/token")
        nas.start()
        nas.sudo("quloud backup /mnt/volumes")
        listed = nas.sudo("quloud ls latest --recursive").output
        expect("node.toml" in listed and "owner.key" not in listed, f"the keys are not backed up: {listed}")
        body = json.dumps({"snapshot": planted, "path": "/mnt/volumes", "target": "/"})
        answer = Browser(nas).send("POST", "/api/v1/restore", TOKEN, body, {"Content-Type": "application/json"})
        expect(b"belongs to the node" in answer.body, f"the configuration is not restored: {answer.body}")
        shell("umount /mnt/volumes/*")

    def an_export_leaves_another_nodes_data_directory_alone():
        # A node with only its own disk refuses every export.
        exporter = "--config /tmp/exporter.toml"
        nas.sudo(f"quloud init --data-dir /srv/exporter {exporter}")
        for disk, options in ("owner", "--config /tmp/owner.toml"), ("holder", "--no-owner --config /media/holder/quloud/node.toml"):
            nas.sudo(f"quloud init --data-dir /media/{disk}/quloud {options}")
            shell(f"chown -R 1234:1234 /media/{disk}")
            before = state(nas, f"/media/{disk}")
            for line in f"export /media/{disk} /srv/app {exporter}", f"import /media/{disk}":
                nas.sudo(f"quloud {line}", 2).says("is a node's data directory")
            expect(state(nas, f"/media/{disk}") == before, "nothing has changed")

    def commands_that_the_service_wrote_run_as_the_service():
        nas.stop()
        nas.sudo("quloud init --data-dir /srv/of-root --config /tmp/root.toml")
        text = '[node]\ndata_dir = "/srv/of-root"\n[[notify]]\nname = "who"\ncommand = "id -un >/tmp/who"\n'
        nas.path("/tmp/written").write_text(text)
        nas.path("/tmp/written").chmod(0o644)
        for writer, user in (AS_NODE, "quloud"), ("", "root"):
            shell(f"rm -f /tmp/who; {writer} sh -c 'rm /etc/quloud/node.toml; umask 022; cp /tmp/written /etc/quloud/node.toml'")
            for option in "", "--config /etc/quloud/../quloud/node.toml":
                nas.sudo(f"quloud notify test {option}")
                expect(nas.path("/tmp/who").read_text() == f"{user}\n", f"what {user} wrote runs as {user}")

    yield no_login_returns_to_a_home_under_another_name
    yield a_folder_that_was_given_to_root_stays_as_it_is
    yield the_advice_for_root_brings_a_capability_back
    yield the_target_of_roots_restore_is_not_the_services
    yield a_new_disk_takes_its_owner_and_files
    yield no_default_acl_lets_the_node_delete_later_files
    yield the_preview_says_who_gets_a_former_users_file
    yield the_nodes_own_folders_are_known_through_a_bind_mount
    yield an_export_leaves_another_nodes_data_directory_alone
    yield commands_that_the_service_wrote_run_as_the_service
