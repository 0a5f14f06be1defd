import FoundationEssentials
import GalaCertificates
import NIOCore
import NIOSSL

/// Logs the reason for a failed TLS handshake. etcd's clients report only a timeout.
final class HandshakeObserver: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    private let refusals: RefusalLog
    private let address: String

    init(_ refusals: RefusalLog, address: String) {
        self.refusals = refusals
        self.address = address
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        context.fireChannelRead(data)
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if case NIOSSLError.handshakeFailed(let failure) = error {
            let certificate = ClientCertificates.presented(on: context.channel)
            if let reason = Self.reason(for: "\(failure)", certificate, now: Date()) {
                refusals.record(reason, client: address, certificate: certificate)
            }
        }
        context.fireErrorCaught(error)
    }

    /// Returns nil for other failures, such as that of a load balancer that only connects.
    ///
    /// - Parameter failure: BoringSSL's text. NIOSSL does not expose its codes.
    private static func reason(for failure: String, _ certificate: ClientCertificate?, now: Date) -> String? {
        if failure.contains("WRONG_VERSION_NUMBER") || failure.contains("HTTP_REQUEST") {
            return "the client does not use TLS: give it an https:// URL"
        }
        // In TLS 1.3, OpenSSL sends its alert unencrypted, which BoringSSL reports as a bad record.
        if ["ALERT_BAD_CERTIFICATE", "ALERT_UNKNOWN_CA", "BAD_RECORD_MAC"].contains(where: { failure.contains($0) }) {
            return "the client rejects http.certificate: give it that certificate's authority, and one of its names"
        }
        guard failure.contains("CERTIFICATE_VERIFY_FAILED") else { return nil }
        if let end = certificate?.end, end <= now {
            return "the certificate expired at \(end.formatted(.iso8601)): renew it with galactl cert create-client"
        }
        if let start = certificate?.start, start > now {
            return "the certificate is not valid before \(start.formatted(.iso8601)): check the clocks"
        }
        return """
            the certificate is not a client certificate from a valid authority in etcd.clientAuthority: issue one with \
            galactl cert create-client
            """
    }
}
