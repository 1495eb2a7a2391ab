import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem

extension DataDirectory {
    /// Only the machine's own node is the helper's client.
    private var isOfMachine: Bool { path == ConfigurationPaths.machineDataDirectory || Container.isHere }

    /// Root's commands share the helper's records, so that either can undo the other's restores.
    package var helperState: HelperState {
        let isShared =
            isOfMachine && (ProcessUser.isRoot || ProcessUser.hasRightsOfRoot)
            && FileAccess.exists(HelperState.packagedFolder)
        return HelperState(folder: isShared ? HelperState.packagedFolder : path + "/restores")
    }

    /// - Parameter isDaemon: a command of root's needs no help, and accepts no fence.
    package func helper(isDaemon: Bool) -> HelperClient {
        let asks = isOfMachine && (isDaemon || !ProcessUser.isRoot && !ProcessUser.hasRightsOfRoot)
        return HelperClient(socket: asks ? HelperClient.socketPath : nil, state: helperState)
    }

    /// Lets the helper remove what has expired, or was left by a crash. Runs until cancelled.
    func tidyHelperDaily() async {
        repeat {
            let isDue = await Self.files.run {
                !HelperState(folder: HelperState.packagedFolder).isEmpty || !helperState.isEmpty
            }
            if isDue { _ = try? await helper(isDaemon: true).restores() }
        } while (try? await Task.sleep(for: .seconds(86_400))) != nil
    }
}

extension RestoreHelper {
    /// Makes the node a folder of its own on a disk, unless that is there.
    /// - Returns: its path.
    @discardableResult
    func claim(_ name: String, on disk: String, store: String = "NAME") async throws -> String {
        guard disk.hasPrefix("/"), !disk.utf8.contains(0) else {
            throw Failure(.usage, "\"\(disk)\" is not an absolute path", hint: "begin it with a slash")
        }
        let (place, exists) = await DataDirectory.files.run { () -> (String?, Bool) in
            guard let real = realpath(disk, nil) else { return (nil, false) }
            defer { free(real) }
            let path = (String(cString: real) + "/" + name).replacing("//", with: "/")
            return (path, FileAccess.exists(path))
        }
        guard let place else { throw Failure(.notFound, "\(disk) does not exist", hint: "mount the disk first") }
        guard !exists else { return place }
        // The node may write in places that the helper may not.
        guard await DataDirectory.files.run({ mkdir(place, 0o700) != 0 }) else { return place }
        do { try await makeFolder(Array(place.utf8)) } catch {
            throw Failure(
                .failed, "cannot create \(place): \(error)",
                hint: WriteAdvice.ifOwnerless(place, store: store)
                    ?? "choose a disk that is mounted read-write, or run `sudo install -d -m 700 -o \(geteuid()) \(Wording.argument(place))`"
            )
        }
        return place
    }
}
