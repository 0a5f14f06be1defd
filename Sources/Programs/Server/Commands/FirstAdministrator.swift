import API
import FoundationEssentials
import Glibc

/// Creates the initial operator account.
enum FirstAdministrator {
    /// The environment variable that supplies the password.
    static let variable = "GALA_ADMIN_PASSWORD"

    static func account(named username: String, password: String) throws -> Account {
        guard (8...PasswordHash.passwordBytesLimit).contains(password.utf8.count), !password.utf8.contains(0) else {
            throw InvalidConfiguration([
                .init(source: .environment(variable), rule: "must be 8 to 1024 bytes without NUL")
            ])
        }
        guard let hash = PasswordHash.of(password) else { throw StartFailure("not enough memory to hash the password") }
        return Account(id: "1", username: username, password: hash, role: .admin)
    }

    /// Creates missing account and key files on a node's first start.
    ///
    /// Keys are generated only for a single-node cluster, because peers would reject tokens signed with them.
    static func makeMissingFiles(_ configuration: Configuration, password: String) throws {
        if access(configuration.accountsFile, F_OK) != 0 {
            let admin = try account(named: "admin", password: password)
            try NewFile.write(try AccountFile([admin]).text, to: configuration.accountsFile, replacing: true)
        }
        if configuration.peers.isEmpty, access(configuration.tokenKeysFile, F_OK) != 0 {
            try NewFile.write(try TokenKeys.generate().text, to: configuration.tokenKeysFile, replacing: true)
        }
    }
}
