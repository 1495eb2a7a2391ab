import QuloudSystem
import Testing

@Suite struct MountViewsTests {
    private let mounts = MountViews(
        mountInfo: Array(
            """
            1 0 8:1 / / rw - ext4 /dev/sda1 rw
            2 1 8:2 / /mnt/my\\040pool rw shared:1 - ext4 /dev/sdb1 rw
            3 1 8:2 /homes /home rw - ext4 /dev/sdb1 rw
            4 1 8:2 /homes/ada/.ssh /srv/keys rw - ext4 /dev/sdb1 rw
            5 1 8:2 /homes /srv/covered rw - ext4 /dev/sdb1 rw
            6 5 0:30 / /srv/covered rw - nfs4 server:/ rw
            7 1 8:2 /homes/adam /srv/adam rw - ext4 /dev/sdb1 rw
            broken
            """.utf8))

    @Test func aPlaceIsKnownUnderEachOfItsNames() {
        let views = mounts.views(of: Array("/home/ada".utf8))
        let texts = views.map { [$0.path, $0.part].map { String(decoding: $0, as: UTF8.self) } }
        #expect(texts == [["/mnt/my pool/homes/ada", ""], ["/srv/keys", "/.ssh"]])
        #expect(mounts.views(of: Array("/etc/quloud".utf8)).isEmpty)
    }

    @Test func theTopmostMountSaysWhetherAPlaceIsOnAServer() {
        #expect(mounts.isRemote(Array("/srv/covered/a".utf8)))
        #expect(!mounts.isRemote(Array("/srv/covered2".utf8)))
    }
}
