import FoundationEssentials
import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOSSL

/// The HTTP server's certificate, reloaded when its files change. New connections get the new certificate, and existing
/// ones are unaffected.
///
/// If the files are unusable, for example in the middle of a replacement, the last valid certificate stays in use and
/// the error is logged once.
final class ServerCertificate: Sendable {
    private struct Contents: Equatable {
        let chain: Data
        let key: Data
    }

    /// A certificate chain and its private key.
    struct Identity: Equatable {
        let chain: [NIOSSLCertificateSource]
        let key: NIOSSLPrivateKeySource

        fileprivate var handshake: NIOSSLContextConfigurationOverride {
            var handshake = NIOSSLContextConfigurationOverride()
            handshake.certificateChain = chain
            handshake.privateKey = key
            return handshake
        }
    }

    private struct State {
        var contents: Contents
        var identity: Identity
        var problem: String?
    }

    private let files: HTTPOptions.TLSFiles
    private let logger: Logger
    private let state: NIOLockedValueBox<State>

    /// Loads the files.
    ///
    /// - Throws: If they do not contain a certificate and its key, because there is no fallback yet.
    init(_ files: HTTPOptions.TLSFiles, logger: Logger) throws {
        self.files = files
        self.logger = logger
        let contents = try Self.read(files)
        state = NIOLockedValueBox(State(contents: contents, identity: try Self.identity(contents)))
    }

    /// Returns a TLS configuration that fetches the current certificate for each handshake.
    func configuration() throws -> TLSConfiguration {
        var configuration = Self.configuration(of: state.withLockedValue { $0.identity })
        configuration.sslContextCallback = { [self] _, promise in
            // This callback runs inside the handshake, which would take BoringSSL's error about an unusable key for its own.
            promise.futureResult.eventLoop.execute { promise.succeed(self.current().handshake) }
        }
        return configuration
    }

    /// Returns the current identity, reloading it if the files have changed.
    func current() -> Identity {
        state.withLockedValue { state in
            do {
                let found = try Self.read(files)
                guard found != state.contents else {
                    state.problem = nil
                    return state.identity
                }
                state.identity = try Self.identity(found)
                state.contents = found
                state.problem = nil
                logger.notice("reloaded the HTTP certificate files")
            } catch {
                let problem = "\(error)"
                if state.problem != problem {
                    logger.error(
                        "the changed HTTP certificate files are unusable; keeping the last valid ones",
                        metadata: ["why": "\(problem)"]
                    )
                }
                state.problem = problem
            }
            return state.identity
        }
    }

    private static func read(_ files: HTTPOptions.TLSFiles) throws -> Contents {
        Contents(
            chain: try Data(contentsOf: URL(filePath: files.certificateChain)),
            key: try Data(contentsOf: URL(filePath: files.privateKey))
        )
    }

    private static func identity(_ contents: Contents) throws -> Identity {
        let identity = Identity(
            chain: try NIOSSLCertificate.fromPEMBytes([UInt8](contents.chain)).map { .certificate($0) },
            key: .privateKey(try NIOSSLPrivateKey(bytes: [UInt8](contents.key), format: .pem))
        )
        // Verifies that the key matches the certificate.
        _ = try NIOSSLContext(configuration: configuration(of: identity))
        return identity
    }

    private static func configuration(of identity: Identity) -> TLSConfiguration {
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: identity.chain,
            privateKey: identity.key
        )
        configuration.minimumTLSVersion = .tlsv12
        configuration.applicationProtocols = ["http/1.1"]
        return configuration
    }
}
