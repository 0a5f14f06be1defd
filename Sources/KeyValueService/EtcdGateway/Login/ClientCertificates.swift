import GalaCertificates
import NIOCore
import NIOSSL

/// The TLS side of a login by certificate.
///
/// Only the handshake checks a certificate's expiry. Clients load a renewed one when they connect, so a later check
/// would leave them with an open connection on which every call fails.
enum ClientCertificates {
    /// Asks each client for a certificate, which the authority must have signed. One that has none can use a password.
    static func accept(authority: String?, in configuration: inout TLSConfiguration) throws {
        guard let authority else { return }
        configuration.trustRoots = .certificates(try NIOSSLCertificate.fromPEMFile(authority))
        configuration.certificateVerification = .optionalVerification
    }

    /// Returns a connection's certificate, which is verified if the handshake has succeeded. Call it on the event loop.
    static func presented(on channel: any NIOCore.Channel) -> ClientCertificate? {
        guard let handler = try? channel.pipeline.syncOperations.handler(type: NIOSSLServerHandler.self),
            let certificate = try? handler.peerCertificate?.toDERBytes()
        else { return nil }
        return ClientCertificate(derEncoded: certificate)
    }

    /// Limits a name that the client has chosen.
    static func shortened(_ name: String) -> String { String(decoding: name.utf8.prefix(200), as: UTF8.self) }
}
