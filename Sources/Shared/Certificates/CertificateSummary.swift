public import FoundationEssentials
import X509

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

    /// Returns all certificates in a directory, sorted by file name, and then those in its nodes' folders.
    ///
    /// - Throws: If the directory has no readable CA certificate to verify them against.
    public static func list(
        in directory: String,
        lifetimes: CertificateAuthority.Lifetimes = .init(),
        now: Date = Date()
    ) throws(CertificateError) -> [CertificateSummary] {
        let nodeFile = "\(directory)/ca.pem"
        let clients = Certificate.all(in: "\(directory)/\(ClientAuthority.fileName).pem")
        let nodes = !clients.isEmpty && !PrivateFile.exists(nodeFile) ? [] : try Certificate.read(nodeFile)
        let files = PrivateFile.names(in: directory).filter { $0.hasSuffix(".pem") }
        return (files + IssuedCertificate.filesInNodeFolders(of: directory)).flatMap { file in
            let authorities = ClientAuthority.owns(file: file) ? clients : nodes
            let found: [Certificate?] = file == "ca.pem" ? nodes : [Certificate.all(in: "\(directory)/\(file)").first]
            return found.map { CertificateSummary(directory, file, $0, authorities, lifetimes: lifetimes, now: now) }
        }
    }

    private init(
        _ directory: String,
        _ file: String,
        _ certificate: Certificate?,
        _ authorities: [Certificate],
        lifetimes: CertificateAuthority.Lifetimes,
        now: Date
    ) {
        self.file = file
        guard let certificate else {
            names = []
            notAfter = nil
            state = .unreadable
            return
        }
        names = certificate.commonNames + certificate.hosts.filter { !certificate.commonNames.contains($0) }
        notAfter = certificate.notValidAfter
        let renewal = now + Double(lifetimes.renewalDays) * 86_400
        if !authorities.contains(where: { $0.hasSigned(certificate) }) {
            state = .foreign
        } else if certificate.notValidAfter <= now {
            state = .expired
        } else if certificate.notValidBefore > now {
            state = .early
        } else if !authorities.contains(certificate), !Self.hasKey("\(directory)/\(file)", certificate) {
            state = .keyless
        } else {
            state = certificate.notValidAfter <= renewal ? .ending : .good
        }
    }

    /// Returns whether the matching key is next to the certificate.
    private static func hasKey(_ path: String, _ certificate: Certificate) -> Bool {
        (try? Certificate.PrivateKey.read(path.dropLast(4) + ".key"))?.publicKey == certificate.publicKey
    }
}
