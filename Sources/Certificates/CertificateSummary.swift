public import FoundationEssentials
internal import SwiftASN1
internal import X509

/// The status of a certificate in a ``CertificateAuthority`` directory, for operators.
public struct CertificateSummary: Hashable, Sendable {
    /// Whether a certificate can be used.
    public enum State: String, Hashable, Sendable, CaseIterable {
        /// Valid.
        case good
        /// Valid, but due for renewal.
        case ending
        case expired
        /// Not yet valid.
        case early
        /// Not signed by the directory's authority, so nodes do not trust it.
        case foreign
        /// Its key file is missing or does not match.
        case keyless
        /// The file is not a readable certificate.
        case unreadable
    }

    /// The file's name in the directory.
    public let file: String
    /// The common name, followed by the alternative names; empty if unreadable.
    public let names: [String]
    /// The expiry date; nil if unreadable.
    public let notAfter: Date?
    public let state: State

    /// Returns the whole days until expiry, negative if expired, or nil if the certificate is unreadable.
    public func daysLeft(now: Date) -> Int? {
        notAfter.map { Int(($0.timeIntervalSince(now) / 86_400).rounded(.down)) }
    }

    /// Returns the earliest expiry date of the certificates in a PEM file, or nil if it has none.
    public static func end(ofFile path: String) -> Date? {
        Certificate.all(in: path).map(\.notValidAfter).min()
    }

    /// Returns all certificates in a directory, sorted by file name.
    ///
    /// - Throws: If the directory has no readable CA certificate to verify them against.
    public static func list(
        in directory: String,
        lifetimes: CertificateAuthority.Lifetimes = .init(),
        now: Date = Date()
    ) throws(CertificateError) -> [CertificateSummary] {
        let nodeFile = "\(directory)/ca.pem"
        let clients = Certificate.all(in: "\(directory)/\(ClientAuthority.fileName).pem").first
        let nodes = clients != nil && !PrivateFile.exists(nodeFile) ? nil : try authority(in: nodeFile)
        return PrivateFile.names(in: directory).filter { $0.hasSuffix(".pem") }.map { file in
            let authority = ClientAuthority.owns(file: file) ? clients : nodes
            return CertificateSummary(directory, file, authority: authority, lifetimes: lifetimes, now: now)
        }
    }

    private static func authority(in file: String) throws(CertificateError) -> Certificate {
        let text = try PrivateFile.readText(file)
        do {
            return try Certificate(pemEncoded: text)
        } catch {
            throw .malformed(file, "\(error)")
        }
    }

    private init(
        _ directory: String,
        _ file: String,
        authority: Certificate?,
        lifetimes: CertificateAuthority.Lifetimes,
        now: Date
    ) {
        self.file = file
        guard let text = try? PrivateFile.readText("\(directory)/\(file)"),
            let certificate = try? Certificate(pemEncoded: text)
        else {
            (names, notAfter, state) = ([], nil, .unreadable)
            return
        }
        names = Self.names(certificate)
        notAfter = certificate.notValidAfter
        let renewal = now + Double(lifetimes.renewalDays) * 86_400
        if authority?.publicKey.isValidSignature(certificate.signature, for: certificate) != true {
            state = .foreign
        } else if certificate.notValidAfter <= now {
            state = .expired
        } else if certificate.notValidBefore > now {
            state = .early
        } else if !Self.hasKey("\(directory)/\(file)", certificate, authority) {
            state = .keyless
        } else {
            state = certificate.notValidAfter <= renewal ? .ending : .good
        }
    }

    private static func names(_ certificate: Certificate) -> [String] {
        var names = certificate.commonNames
        guard let alternatives = try? certificate.extensions.subjectAlternativeNames else { return names }
        for alternative in alternatives {
            switch alternative {
            case .dnsName(let name): if !names.contains(name) { names.append(name) }
            case .ipAddress(let address): names.append(PrivateFile.addressText(Array(address.bytes)))
            default: names.append("\(alternative)")
            }
        }
        return names
    }

    /// Returns whether the matching key is next to the certificate. The CA key may be stored elsewhere.
    private static func hasKey(_ path: String, _ certificate: Certificate, _ authority: Certificate?) -> Bool {
        if certificate == authority { return true }
        guard let text = try? PrivateFile.readText(path.dropLast(4) + ".key"),
            let key = try? Certificate.PrivateKey(pemEncoded: text)
        else { return false }
        return key.publicKey == certificate.publicKey
    }
}
