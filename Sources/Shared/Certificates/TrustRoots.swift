package import FoundationEssentials
import SwiftASN1
import X509

/// The authorities in a PEM file, as a peer's TLS library uses them.
package struct TrustRoots: Sendable {
    let authorities: [Certificate]

    package init(pem: [UInt8]) { authorities = Certificate.all(inText: String(decoding: pem, as: UTF8.self)) }

    package init(file: String) { authorities = Certificate.all(in: file) }

    /// Whether two authorities have one subject and no key identifier, as all of earlier releases do. A peer then tries
    /// only one of them, and refuses the other's certificates.
    package var isAmbiguous: Bool {
        authorities.contains { one in
            one.keyIdentifier == nil
                && authorities.contains { $0.subject == one.subject && $0.publicKey != one.publicKey }
        }
    }

    /// Returns whether one of the authorities has signed a DER-encoded certificate.
    package func hasSigned(_ certificate: [UInt8]) -> Bool {
        guard let parsed = try? Certificate(derEncoded: certificate) else { return false }
        return authorities.contains { $0.hasSigned(parsed) }
    }
}

extension NodeCertificateFiles {
    /// Throws unless a peer that trusts the same authorities would accept the certificate.
    package func verify(now: Date = Date()) throws {
        let leaf = try Certificate.read(certificate)[0]
        guard try Certificate.PrivateKey.read(key).publicKey == leaf.publicKey else {
            throw CertificateError.otherKey(key)
        }
        guard !TrustRoots(file: authority).isAmbiguous else { throw MaintenanceError.ambiguous(authority) }
        guard let issuer = CertificateValidity(authorityFile: authority, signing: certificate) else {
            throw MaintenanceError.foreign(certificate, authority: authority)
        }
        guard max(issuer.start, leaf.notValidBefore) <= now, now < min(issuer.end, leaf.notValidAfter) else {
            throw MaintenanceError.notValidNow(certificate)
        }
    }
}
