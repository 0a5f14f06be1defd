import FoundationEssentials
import Glibc

/// The credentials file written by `gala create-admin`.
struct Credentials: Decodable {
    let username: String?
    let password: String?
    let token: String?
    /// The cluster's endpoints; nil for the local cluster of `make run`.
    let endpoint: String?
    /// The CA file for HTTPS; nil for the system's trust store.
    let authority: String?

    /// The search path: the `make run` location, then the Debian package's.
    private static let paths = ["var/admin.json", "/etc/gala/admin.json"]

    /// Returns the first credentials that can be read.
    static func find(in paths: [String] = paths) -> Self? {
        for path in paths {
            guard let text = try? Data(contentsOf: URL(filePath: path)) else { continue }
            if let found = try? JSONDecoder().decode(Self.self, from: text) { return found }
        }
        return nil
    }

    /// Returns a credentials file that exists but that the current user cannot read.
    static func hidden(in paths: [String] = paths) -> String? {
        paths.first { access($0, F_OK) == 0 && access($0, R_OK) != 0 }
    }
}
