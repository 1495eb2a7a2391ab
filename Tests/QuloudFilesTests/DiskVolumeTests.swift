import QuloudCore
import Testing

@testable import QuloudFiles

@Suite struct DiskVolumeTests {
    @Test func udevsRecordGivesTheLabelAndTheUUID() {
        let record = """
            S:disk/by-uuid/0B1E-77A0
            E:ID_FS_UUID_ENC=other
            E:ID_FS_LABEL=Red_Passport
            E:ID_FS_LABEL_ENC=Red\\x20Passport
            E:ID_FS_UUID=0B1E-77A0
            """
        #expect(BlockDisk.volume(inUdevRecord: record) == DiskVolume(label: "Red Passport", uuid: "0B1E-77A0"))
        #expect(BlockDisk.volume(inUdevRecord: "E:ID_FS_UUID=\n") == DiskVolume())
    }
}
