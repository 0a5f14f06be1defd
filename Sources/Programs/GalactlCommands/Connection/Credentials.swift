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
    /// The file in which ``find(in:)`` has found them.
    private(set) var path: String?

    /// The search path: the `make run` location, then the Debian package's.
    private static let paths = ["var/admin.json", "/etc/gala/admin.json"]

    static let missingAdvice =
        "Give --token, or put the administrator's credentials in \(paths.joined(separator: " or "))."

    /// Returns the first credentials that can be read.
    static func find(in paths: [String] = paths) -> Self? {
        for path in paths {
            guard let text = try? Data(contentsOf: URL(filePath: path)) else { continue }
            guard var found = try? JSONDecoder().decode(Self.self, from: text) else { continue }
            found.path = path
            return found
        }
        return nil
    }

    /// The password that the file has now, provided that it is still for the same account and cluster.
    var currentPassword: String? {
        guard let path, let current = Self.find(in: [path]), current.username == username, current.endpoint == endpoint
        else { return password }
        return current.password
    }

    /// Returns a credentials file that exists but that the current user cannot read.
    static func hidden(in paths: [String] = paths) -> String? {
        paths.first { access($0, F_OK) == 0 && access($0, R_OK) != 0 }
    }
}
