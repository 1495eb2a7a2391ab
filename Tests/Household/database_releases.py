"""The database clients of Debian 12 and 13 against the servers of Debian 11 and 12."""

import os
from functools import partial

import servers
from applications import Immich, Nextcloud, printed
from disks import Disk
from machine import DATABASES
from own_stores import new_machine
from story import Skipped, eventually, expect

OLDEST, OLDER, NEWEST = (f"{DATABASES}/{name}/usr" for name in ("bullseye", "bookworm", "trixie"))


def story(clients, internet):
    if "QULOUD_TEST_DATABASES" not in os.environ:
        raise Skipped("QULOUD_TEST_DATABASES does not name the unpacked programs")
    nas = new_machine(internet, "nas")
    if clients == 13:
        nas.namespaces.shell(f"mount -t overlay -o lowerdir={NEWEST}:/usr clients /usr")
        # For the commands of the test. The node's dumps read no such file.
        nas.write("/etc/mysql/my.cnf", "[client]\nskip-ssl-verify-server-cert\n")
    if ("11.8" if clients == 13 else "10.11") not in nas.namespaces.shell("mariadb-dump --version"):
        raise Skipped(f"this machine does not have the clients of Debian {clients}")
    Disk(internet, "usb").plug(nas)
    nas.sudo("quloud init")
    nas.sudo("quloud stores add usb /mnt/usb")
    nas.sudo("quloud config set owner.memory_max 8MiB")
    nas.start()

    def postgresql_13_is_restored():
        Immich(servers.Postgres(nas, OLDEST), "/srv/immich").outlives_its_server()

    def postgresql_15_is_restored():
        Immich(servers.Postgres(nas, OLDER), "/srv/immich").outlives_its_server()

    def mariadb_10_5_is_restored():
        Nextcloud(servers.MariaDB(nas, OLDEST), "/srv/nextcloud").outlives_its_server()

    def mariadb_10_11_is_restored():
        Nextcloud(servers.MariaDB(nas, OLDER), "/srv/nextcloud").outlives_its_server()

    def a_large_row_outlasts_a_stalled_upload():
        server = servers.MariaDB(nas, OLDER)
        server.ask("shop", "SET GLOBAL max_allowed_packet = 64 << 20; CREATE USER quloud@localhost IDENTIFIED VIA unix_socket;"
                           "GRANT SELECT, SHOW VIEW, TRIGGER, EVENT ON *.* TO quloud@localhost")
        # Without the spool, the server would end the dump after its minute of net_write_timeout.
        server.ask("shop", "CREATE TABLE films SELECT RANDOM_BYTES(1000) AS data FROM seq_1_to_30000;"
                           "CREATE TABLE large (data LONGBLOB) SELECT REPEAT('x', 20 << 20) AS data")
        nas.sudo("quloud sets add stalled --dump mariadb://quloud@/shop --schedule manual")

        def sessions(condition):
            return server.ask("mysql", f"SELECT id FROM information_schema.processlist WHERE {condition}")
        servers.background(nas, f"exec {server.client} shop -e 'LOCK TABLES films WRITE; DO SLEEP(9999)'")
        lock = eventually("a table is locked", lambda: sessions("state = 'User sleep'"))
        backup = nas.begin("quloud backup stalled")
        eventually("the dump waits for it", lambda: sessions("user = 'quloud' AND state LIKE '%metadata lock%'"))
        nas.namespaces.shell("fsfreeze --freeze /mnt/usb")
        try:
            server.ask("mysql", f"KILL {lock}")
            eventually("the server has ended the dump", lambda: not sessions("user = 'quloud'"))
        finally:
            nas.namespaces.shell("fsfreeze --unfreeze /mnt/usb")
            server.stop()
        backup.ends()
        nas.sudo("quloud sets remove stalled")

    def versioned_tables_move_to_mariadb_11_8():
        cloud = Nextcloud(servers.MariaDB(nas, OLDER), "/srv/nextcloud")
        before = cloud.ask(cloud.CONTENT)
        cloud.back_up_during_uploads("")
        refused = cloud.restore_onto_an_empty_server(NEWEST)
        expect(refused.status != 0 and "Convert the system-versioned rows" in refused.text, f"the load is refused: {refused.text}")
        converted = cloud.follow(printed("2106") + printed(cloud.last_step).splitlines()[-1])
        expect(converted.status == 0, f"the converted dump loads: {converted.text}")
        cloud.expect_working(before)
        cloud.remove()

    def mariadb_11_8_is_restored():
        Nextcloud(servers.MariaDB(nas, NEWEST), "/srv/nextcloud").outlives_its_server()

    yield postgresql_13_is_restored
    yield postgresql_15_is_restored
    yield mariadb_10_5_is_restored
    yield mariadb_10_11_is_restored
    yield a_large_row_outlasts_a_stalled_upload
    if clients == 13:
        yield versioned_tables_move_to_mariadb_11_8
        yield mariadb_11_8_is_restored


STORIES = {f"database-clients-{clients}": partial(story, clients) for clients in (12, 13)}
