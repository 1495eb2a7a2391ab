import Glibc
import QuloudCore
import QuloudFiles
import QuloudSystem

/// The node may not unmount anything. It creates a file, for which `quloud-eject@.service` stops this one unit.
extension DiskMount {
    /// systemd gives up on an unmount after 90 s.
    private static let patience: Duration = .seconds(120)
    private static let pool = BlockingPool(label: "quloud.disk.eject", width: 1)

    static func inventory() async -> DiskInventory { await pool.run { DiskInventory.read() } }

    /// Returns once nothing on the disk is mounted.
    func eject() async throws {
        if await Self.pool.run({ isMounted }) { try await askToUnmount() }
        let inventory = await Self.inventory()
        let points = inventory.devices(withUUID: uuid).flatMap(inventory.neighbours).flatMap(\.mountPoints)
        guard let point = points.first else { return }
        let argument = Wording.argument(point)
        throw Failure(
            .failed, "the disk is still mounted on \(point), so do not unplug it yet",
            hint: point == place
                ? "end the programs that use it, which `sudo fuser -vm \(argument)` lists, and eject it again"
                : "run `sudo umount \(argument)` first")
    }

    /// A disk leaves the mount table before all is written to it, so this waits until the request has been deleted.
    private func askToUnmount() async throws {
        let request = ejectRequest
        defer { unlink(request) }
        do { _ = try FileDescriptor.open(Array(request.utf8), O_WRONLY | O_CREAT | O_NOFOLLOW, mode: 0o600) } catch {
            throw unanswered("cannot create \(request): \(error.message)")
        }
        let end = ContinuousClock.now + Self.patience
        while FileAccess.exists(request) {
            guard ContinuousClock.now < end else { throw unanswered("systemd has not done it in two minutes") }
            try await Task.sleep(for: .milliseconds(100))
        }
    }

    private func unanswered(_ reason: String) -> Failure {
        Failure(
            .failed, "cannot unmount \(place): \(reason)",
            hint: "run `sudo systemctl stop \(place)` before you unplug the disk")
    }
}
