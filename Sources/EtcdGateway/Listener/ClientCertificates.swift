internal import APIKit
internal import GalaCertificates
internal import NIOCore
internal import NIOSSL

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

    /// Returns the API key of a connection's certificate. Call it on the event loop, after the handshake.
    static func key(of channel: any NIOCore.Channel) -> CertifiedKey? {
        guard let handler = try? channel.pipeline.syncOperations.handler(type: NIOSSLServerHandler.self),
            let certificate = try? handler.peerCertificate?.toDERBytes()
        else { return nil }
        return ClientAuthority.apiKey(in: certificate).map(CertifiedKey.init)
    }
}
