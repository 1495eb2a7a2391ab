/// Runs a short program to its end and returns what it printed.
package enum CapturedRun {
    /// For programs that print little.
    /// - Parameter outputMax: bytes of output that are kept; the rest is cut off.
    /// - Returns: how it ended, and the beginning of its standard output and error together.
    package static func run(
        _ program: String, _ arguments: [String], outputMax: Int = 16 * 1024
    ) async throws(ChildProcess.SpawnError) -> (exit: ChildProcess.Exit, output: String) {
        // A file in memory cannot fill up and block the child, unlike a pipe.
        let file = try memoryFile(for: program)
        let child = try await ChildProcess.spawn(program, arguments, output: file.number)
        _ = await wait(for: child, nil)
        let exit = await child.wait()
        let bytes = (try? file.content(countMax: outputMax)) ?? []
        return (exit, String(decoding: bytes, as: UTF8.self))
    }

    /// For commands of others. Ends it, and what it started, when its time is over or the task is cancelled.
    ///
    /// - Parameter input: what it reads.
    /// - Returns: how it ended, and the last of its standard output and error together.
    package static func run(
        _ program: String, _ arguments: [String], environment: [String], input: [UInt8] = [], timeout: Duration
    ) async throws(ChildProcess.SpawnError) -> (exit: ChildProcess.Exit, output: String, isTimedOut: Bool) {
        let tail: OutputTail
        do { tail = try OutputTail(sizeMax: 4096) } catch {
            throw ChildProcess.SpawnError(program: program, code: error.code)
        }
        let source = try input.isEmpty ? nil : memoryFile(input, for: program)
        let child = try await ChildProcess.spawn(
            program, arguments, environment: environment, input: source?.number, output: tail.output.number)
        withExtendedLifetime(source) {}
        tail.start()
        let isTimedOut = await wait(for: child, timeout)
        let exit = await child.wait()
        return (exit, String(decoding: await tail.finish(), as: UTF8.self), isTimedOut)
    }

    /// A child that reads it begins at its start: writing the content does not move the descriptor.
    static func memoryFile(
        _ content: [UInt8] = [], for program: String
    ) throws(ChildProcess.SpawnError) -> FileDescriptor {
        do { return try FileDescriptor.inMemory(content) } catch {
            throw ChildProcess.SpawnError(program: program, code: error.code)
        }
    }

    /// Returns true when it had to be ended since its time was over.
    static func wait(for child: ChildProcess, _ timeout: Duration?) async -> Bool {
        await withTaskCancellationHandler {
            guard let timeout else { return false }
            return await withTaskGroup(of: Bool.self) { group in
                group.addTask {
                    _ = await child.wait()
                    return false
                }
                group.addTask {
                    guard (try? await Task.sleep(for: timeout)) != nil else { return false }
                    child.end()
                    return true
                }
                let isTimedOut = await group.next() ?? false
                group.cancelAll()
                return isTimedOut
            }
        } onCancel: {
            if timeout != nil { child.end() }
        }
    }
}
