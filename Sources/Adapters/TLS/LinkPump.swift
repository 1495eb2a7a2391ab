import Glibc
import QuloudCore
import QuloudSystem

/// The work of a link's thread: it reads and writes in turns, and makes every call to the handlers.
final class LinkPump {
    private let strands: StrandBundle
    private let maker: StrandMaker
    private let writer: LinkWriter
    private let control: LinkControl
    private let remote: Endpoint
    private var handlers: LinkControl.Handlers?
    private var record = [UInt8](repeating: 0, count: TLSStream.recordBytesMax)

    init(_ stream: TLSStream, to peer: NodeID, isPunched: Bool, _ control: LinkControl) {
        strands = StrandBundle(stream)
        maker = StrandMaker(beside: stream, to: peer, isPunched: isPunched, control)
        writer = LinkWriter(strands, control)
        remote = stream.remote
        self.control = control
    }

    /// Returns when the link has ended, and either `closed` has been called or no user is left to start the link.
    func run() {
        let ending = control.end(carry())
        control.closeSockets()
        maker.stopWaiting()
        for sender in writer.senders + control.clearQueue() { sender.give(.failure(ending)) }
        while handlers == nil {
            // Read first: a link that is started and then released must still get its call.
            let isReleased = control.isReleased
            handlers = control.takeHandlers()
            guard handlers == nil, !isReleased else { break }
            if (try? control.poller.wait(for: [], until: nil)) == nil { usleep(100_000) }
        }
        handlers?.closed(ending)
    }

    /// Returns why the link ends.
    private func carry() -> LinkError {
        do throws(LinkError) {
            while true {
                if let ending = control.ending {
                    // Closing never waits, so it is no error if the socket does not take the last records.
                    try? writer.writeLastRecords()
                    return ending
                }
                try turn()
            }
        } catch {
            return error
        }
    }

    private func turn() throws(LinkError) {
        if handlers == nil { handlers = control.takeHandlers() }
        for (stream, permit) in control.takeStrands() { add(Strand(stream, permit)) }
        for strand in strands.all { try deliverInput(of: strand) }
        try tendStrands()
        let sockets = strands.all.map { strand in
            (
                strand.stream.socket,
                Readiness(read: handlers != nil && strand.wantsInput, write: writer.hasWork(for: strand))
            )
        }
        let deadline = [writer.deadline, maker.deadline, strands.idleDeadline].compactMap { $0 }.min()
        let states = try LinkError.catching(with: remote) { () throws(Errno) -> [Readiness] in
            try control.poller.wait(for: sockets, until: deadline)
        }
        do throws(LinkError) {
            for (strand, ready) in zip(strands.all, states) {
                strand.isWritable = ready.write
                if ready.read { _ = try read(strand) }
            }
            try writer.write()
        } catch {
            // A peer that hung up may have sent frames before, or an alert that says why.
            if error == LinkError.hungUp(remote) {
                while try read(strands.first) {}
            }
            throw error
        }
    }

    // MARK: Further connections

    private func add(_ strand: Strand) {
        // The rest of a chunk could take many seconds on the one connection.
        if !strands.isStriping { control.restartLargeFrame() }
        strands.add(strand)
    }

    private func tendStrands() throws(LinkError) {
        if let deadline = maker.deadline, deadline <= .now { maker.stopWaiting() }
        if let deadline = strands.idleDeadline, deadline <= .now {
            for strand in strands.all.dropFirst() { try strand.leave() }
        }
        for socket in strands.removeEnded() {
            control.forget(socket)
            writer.widening = WideningRule()
        }
        if writer.measure() { control.widen() }
        if control.takeWidening(), let request = maker.ask() { post(request) }
    }

    private func post(_ message: CarrierMessage) { _ = control.enqueue(message.frame, from: nil) }

    // MARK: Reading

    /// Returns whether anything came.
    private func read(_ strand: Strand) throws(LinkError) -> Bool {
        guard handlers != nil, control.ending == nil, strand.wantsInput, try strand.read() else { return false }
        try deliverInput(of: strand)
        return true
    }

    private func deliverInput(of strand: Strand) throws(LinkError) {
        guard let handlers else { return }
        while let arrivals = try strand.nextFrames(through: &record) {
            for (frame, took) in arrivals where control.ending == nil {
                if frame.kind == CarrierMessage.kind {
                    try handle(frame, on: strand)
                } else {
                    handlers.receive(frame, took)
                }
            }
        }
    }

    private func handle(_ frame: LinkFrame, on strand: Strand) throws(LinkError) {
        let message: CarrierMessage?
        do { message = try CarrierMessage.parse(frame.body) } catch { throw .badFrame("\(error)", from: remote) }
        switch message {
        case .mark(let mark): post(writer.pace.echo(of: mark, at: LinePace.now))
        case .echo(let mark, let arrival): writer.pace.noteEcho(of: mark, arrival: arrival, at: LinePace.now)
        case .widen(let token, let ports): post(maker.answer(token, ports: ports))
        case .agree(let token, let ports): maker.noteAgreement(token, ports: ports)
        case .stripe(let number, let bytes):
            try strand.keep(stripe: number, bytes)
            while let arrivals = try strands.nextFrames() {
                for (frame, took) in arrivals where control.ending == nil { handlers?.receive(frame, took) }
            }
        case .leave where strand !== strands.first:
            strand.hasPeerLeft = true
            try strand.leave()
        case .leave, .join, nil: break
        }
    }
}
