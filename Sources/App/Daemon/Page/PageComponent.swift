import QuloudConfiguration
import QuloudCore
import QuloudPage
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// The web server. Sessions, and the work that was started from the web UI, outlive its restarts.
struct PageComponent: Component {
    let name = ComponentName.page
    let environment: NodeEnvironment
    let node: any OperationRunner
    let jobs: PageJobs
    let access: Access
    let administration: (any Administration)?
    /// What served the page before, and still has its port.
    let last: Latest<PageHost?>
    let slot: Latest<PageHost?>

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        repeat { try await serve(configuration, startup) } while configuration.page.enabled && !Task.isCancelled
    }

    /// Returns when cancelled, or when the node's own certificate has to be renewed.
    private func serve(_ configuration: Configuration, _ startup: Startup) async throws {
        let logger = environment.logger
        let page = await PageHost(
            configuration.page, in: environment.directory, access: access, administration: administration,
            after: last.value, logger: logger)
        last.set(page)
        await DataDirectory.files.run { StartNotice.remember(configuration.page, in: environment.directory) }
        guard configuration.page.enabled else { return }
        // Reports a damaged file before a program is refused.
        _ = try? TokenFile(environment.directory).read()
        do {
            try page.serve(node, jobs: jobs) { environment.configuration.value.node.shownName }
        } catch {
            await page.stop()
            throw error
        }
        slot.set(page)
        startup.ready()
        while (try? await Task.sleep(for: .seconds(86_400))) != nil {
            if configuration.page.hasOwnCertificate, OwnCertificate.isDue(in: environment.directory) { break }
        }
        slot.set(nil)
        await page.stop()
    }
}
