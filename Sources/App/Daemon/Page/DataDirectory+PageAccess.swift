import QuloudFiles
import QuloudPage
import QuloudRuntime

extension DataDirectory {
    /// Who may use the web UI. Without a readable file, no password works, and only a link from `quloud page` signs in.
    func pageAccess() -> Access {
        let file = StateFile<Credentials>(
            json: "page-login.json", in: state, remedy: "run `quloud page`, and set the web UI's password again")
        let credentials = (try? file.read()) ?? Credentials()
        let login = PasswordLogin(credentials, SystemTime(), SystemEntropy()) { try file.write($0) }
        return Access(SystemTime(), SystemEntropy(), login: login)
    }
}
