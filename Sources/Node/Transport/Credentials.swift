import GalaCertificates
import NIOSSL

/// A node's TLS certificate, key and trust roots, reloaded whenever their files change.
///
/// If the files are unusable, for example while being replaced, the last good ones stay in use. Confined to one event
/// loop.
final class Credentials {
    private let files: NodeCertificateFiles
    private var contents: NodeCertificateFiles.Contents?
    private var contexts: Contexts?
    /// The current reload error, remembered so that it is reported once.
    private var problem: String?
    /// Whether the files were reloaded since ``poll()`` last reported a change.
    private var hasChanged = false
    /// Called after changed files were read, with the error if they were unusable.
    var onReload: (String?) -> Void = { _ in }

    struct Contexts {
        let client: NIOSSLContext
        let server: NIOSSLContext
    }

    init(_ files: NodeCertificateFiles) { self.files = files }

    /// Returns the TLS contexts for new connections.
    func current() throws(ConnectionFailure) -> Contexts {
        do {
            let found = try files.contents()
            if let contexts, found == contents { return contexts }
            let loaded = try Self.contexts(found)
            if contexts != nil {
                hasChanged = true
                onReload(nil)
            }
            contents = found
            contexts = loaded
            problem = nil
            return loaded
        } catch {
            guard let contexts else { throw .noCredentials("\(error)") }
            if problem != "\(error)" { onReload("\(error)") }
            problem = "\(error)"
            return contexts
        }
    }

    /// Reads the files. Returns the trust roots if any file has changed since they were last returned.
    ///
    /// A change is held back while the node's own certificate is expired or foreign: it could not connect again.
    func poll() -> TrustRoots? {
        _ = try? current()
        guard hasChanged, let contents, (try? files.verify()) != nil else { return nil }
        hasChanged = false
        return TrustRoots(pem: contents.authority)
    }

    private static func contexts(_ files: NodeCertificateFiles.Contents) throws -> Contexts {
        let chain = try NIOSSLCertificate.fromPEMBytes(files.certificate).map {
            NIOSSLCertificateSource.certificate($0)
        }
        let key = NIOSSLPrivateKeySource.privateKey(try NIOSSLPrivateKey(bytes: files.key, format: .pem))
        let authority = NIOSSLTrustRoots.certificates(try NIOSSLCertificate.fromPEMBytes(files.authority))
        var server = TLSConfiguration.makeServerConfiguration(certificateChain: chain, privateKey: key)
        var client = TLSConfiguration.makeClientConfiguration()
        client.certificateChain = chain
        client.privateKey = key
        // Both sides check the certificate's name themselves, against the peer's node ID.
        client.certificateVerification = .noHostnameVerification
        server.certificateVerification = .noHostnameVerification
        client.trustRoots = authority
        server.trustRoots = authority
        client.minimumTLSVersion = .tlsv13
        server.minimumTLSVersion = .tlsv13
        return Contexts(
            client: try NIOSSLContext(configuration: client),
            server: try NIOSSLContext(configuration: server)
        )
    }
}
