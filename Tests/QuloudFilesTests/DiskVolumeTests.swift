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
        #expect(UdevRecord(record).volume == DiskVolume(label: "Red Passport", uuid: "0B1E-77A0"))
        #expect(UdevRecord("E:ID_FS_UUID=\n").volume == DiskVolume())
    }

    @Test func aLabelCannotControlATerminal() {
        let label = UdevRecord("E:ID_FS_LABEL_ENC=a\\x1b[2J\\x0ab\\xzz\\x").volume.label ?? ""
        #expect(label.hasPrefix("a") && label.utf8.allSatisfy { $0 >= 0x20 })
    }
}
