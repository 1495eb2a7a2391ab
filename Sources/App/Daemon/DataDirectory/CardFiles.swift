import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem

extension CardFiles {
    private static let sizeMax = 1 << 30

    /// Nobody but the user of this node can open them, and none takes the place of another file.
    static let onDisk = CardFiles { file in
        try BoundedFile.readSecret(file.text, sizeMax: sizeMax)
    } write: { file, bytes in
        do throws(Errno) {
            try AtomicFile.write(bytes, to: file.bytes, permissions: 0o600, replacing: false)
        } catch {
            throw error.code == EEXIST
                ? Failure(.failed, "\(file.text) already exists", hint: "choose another file name")
                : Failure(
                    .failed, "cannot write \(file.text): \(error.message)",
                    hint: "check that the folder exists, is writable and has free space")
        }
    }
}
