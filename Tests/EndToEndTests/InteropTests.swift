import Foundation
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// A member written in another language, from docs/spec/protocol alone, in one fabric with nodes of ours.
@Suite struct InteropTests {
    @Test(.timeLimit(.minutes(10))) func aPythonMemberBacksUpHoldsAndRecovers() async throws {
        let folder = URL(fileURLWithPath: Checkout.path("Tests/Interop"))
        let home = try TestFolder()
        for script in ["member.py vectors", "rehearsal.py '\(Program.path)'"] {
            let outcome = try await Program.shell("python3 '\(folder.path)'/\(script)", home: home.path, [:])
            #expect(outcome.exit == .code(0), "\(outcome)")
        }
    }

    /// The commands of the README, on machines that are namespaces of this one, with LAN, losses and a broker that moves.
    @Test(.longForm, .timeLimit(.minutes(15))) func whatTheReadmeSaysWorksOnSeveralMachines() async throws {
        let script = Checkout.path("Tests/Rehearsal/rehearsal.py")
        let home = try TestFolder()
        let outcome = try await Program.shell("python3 '\(script)' '\(Program.path)'", home: home.path, [:])
        // 77: this machine cannot play several, and the script says why.
        if outcome.exit == .code(77) { try Test.cancel("\(outcome.text)") }
        #expect(outcome.exit == .code(0), "\(outcome)")
    }
}
