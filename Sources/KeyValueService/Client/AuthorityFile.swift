import Glibc
package import NIOSSL
import Synchronization

/// A file of trusted authorities that is read again when it changes, so that a long-running client outlasts the
/// replacement of the cluster's authority. While the file is unusable, the last good contents apply.
package final class AuthorityFile: Sendable {
    private struct Version: Equatable {
        let inode: UInt
        let bytes: Int
        let changedAt: Duration

        init?(of path: String) {
            var status = stat()
            guard stat(path, &status) == 0 else { return nil }
            inode = status.st_ino
            bytes = status.st_size
            changedAt = .seconds(status.st_ctim.tv_sec) + .nanoseconds(status.st_ctim.tv_nsec)
        }
    }

    /// The configuration for the client.
    package let initial: TLSConfiguration
    private let path: String
    private let state: Mutex<(version: Version?, replacement: TLSConfiguration?)>

    /// Returns nil unless the file has PEM certificates.
    package init?(_ path: String) {
        let version = Version(of: path)
        guard let initial = Self.load(path) else { return nil }
        self.initial = initial
        self.path = path
        state = Mutex((version, nil))
    }

    /// Returns the configuration for a request, or nil while the initial one applies.
    package func replacement() -> TLSConfiguration? {
        let version = Version(of: path)
        return state.withLock { state in
            if version != state.version, let loaded = Self.load(path) { state = (version, loaded) }
            return state.replacement
        }
    }

    private static func load(_ path: String) -> TLSConfiguration? {
        guard let certificates = try? NIOSSLCertificate.fromPEMFile(path), !certificates.isEmpty else { return nil }
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.trustRoots = .certificates(certificates)
        return configuration
    }
}
