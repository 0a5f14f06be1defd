package import FoundationEssentials
import SwiftASN1
import X509

/// The contents of a certificate that a client has presented. Parsing does not verify it.
package struct ClientCertificate: Hashable, Sendable {
    package let subject: String
    package let issuer: String
    package let start: Date
    package let end: Date
    /// Nil unless the only common name is `api-key-ID`.
    package let apiKey: UInt64?

    package init?(derEncoded bytes: [UInt8]) {
        guard let certificate = try? Certificate(derEncoded: bytes) else { return nil }
        subject = "\(certificate.subject)"
        issuer = "\(certificate.issuer)"
        start = certificate.notValidBefore
        end = certificate.notValidAfter
        apiKey = ClientAuthority.apiKey(named: certificate.commonNames)
    }
}
