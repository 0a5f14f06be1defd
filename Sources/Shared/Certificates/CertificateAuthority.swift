import Crypto
public import FoundationEssentials
import SwiftASN1
import X509

/// A cluster's certificate authority, which determines the nodes that belong to it.
///
///     ‹directory›/ca.pem         the CA certificate, which every node trusts; two during a replacement
///     ‹directory›/ca.key         its key: needed only to issue certificates; keep it off the nodes
///     ‹directory›/node-‹id›.pem  a node's certificate: for node-‹id›, its hosts, and localhost
///     ‹directory›/node-‹id›.key  its key
///
/// Keys are P-256. Files have mode 0600 and are written atomically. All operations are idempotent: existing valid files
/// are kept.
public struct CertificateAuthority: Sendable {
    /// The path of the CA certificate.
    public let certificateFile: String
    let certificate: Certificate
    private let key: Certificate.PrivateKey

    /// Certificate validity periods.
    public struct Lifetimes: Sendable {
        /// The validity of the CA certificate, in days.
        public var authorityDays = 3650
        /// The validity of a node certificate, in days.
        public var nodeDays = 825
        /// A node certificate is reissued if it has at most this many days left.
        public var renewalDays = 30

        /// Creates the default lifetimes.
        public init() {}
    }

    static let commonName = "Gala cluster authority"

    /// Opens the authority in a directory, creating the authority and the directory if necessary.
    ///
    /// - Throws: ``CertificateError/incomplete(_:)`` if only one of the certificate and its key exists. The existing
    ///   file is not replaced, because nodes may trust it.
    public static func create(
        in directory: String,
        lifetimes: Lifetimes = Lifetimes(),
        now: Date = Date()
    ) throws(CertificateError) -> CertificateAuthority {
        try PrivateFile.createDirectory(directory)
        return try create(at: "\(directory)/ca", named: commonName, lifetimes, now)
    }

    /// - Parameter path: That of both files, without the extension.
    static func create(
        at path: String,
        named commonName: String,
        _ lifetimes: Lifetimes,
        _ now: Date
    ) throws(CertificateError) -> CertificateAuthority {
        let certificateFile = "\(path).pem"
        let keyFile = "\(path).key"
        switch (PrivateFile.exists(certificateFile), PrivateFile.exists(keyFile)) {
        case (true, true): return try open(at: path)
        case (true, false): throw .incomplete(keyFile)
        case (false, true): throw .incomplete(certificateFile)
        case (false, false): break
        }
        let key = newKey()
        let certificate = try selfSigned(by: key, named: commonName, lifetimes, now)
        try key.write(to: keyFile)
        try Certificate.write([certificate], to: certificateFile)
        return CertificateAuthority(certificateFile: certificateFile, certificate: certificate, key: key)
    }

    static func selfSigned(
        by key: Certificate.PrivateKey,
        named commonName: String,
        _ lifetimes: Lifetimes,
        _ now: Date
    ) throws(CertificateError) -> Certificate {
        let identifier = SubjectKeyIdentifier(hash: key.publicKey)
        // TLS libraries look an issuer up by its subject, so authorities that are trusted together need different ones.
        let unit = String(identifier.keyIdentifier.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }, radix: 16)
        return try CertificateError.wrapping(commonName) {
            let name = try DistinguishedName {
                OrganizationalUnitName(unit)
                CommonName(commonName)
            }
            return try Certificate(
                version: .v3,
                serialNumber: Certificate.SerialNumber(),
                publicKey: key.publicKey,
                notValidBefore: now - margin,
                notValidAfter: now + Double(lifetimes.authorityDays) * day,
                issuer: name,
                subject: name,
                extensions: Certificate.Extensions {
                    Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0))
                    Critical(KeyUsage(keyCertSign: true, cRLSign: true))
                    identifier
                },
                issuerPrivateKey: key
            )
        }
    }

    /// Opens the authority in a directory.
    public static func open(in directory: String) throws(CertificateError) -> CertificateAuthority {
        try open(at: "\(directory)/ca")
    }

    static func open(at path: String) throws(CertificateError) -> CertificateAuthority {
        let certificateFile = "\(path).pem"
        let keyFile = "\(path).key"
        let trusted = try Certificate.read(certificateFile)
        let key = try Certificate.PrivateKey.read(keyFile)
        guard let certificate = trusted.first(where: { $0.publicKey == key.publicKey }) else {
            throw .otherKey(keyFile)
        }
        return CertificateAuthority(certificateFile: certificateFile, certificate: certificate, key: key)
    }

    /// Issues a node's certificate and key, unless valid ones exist.
    ///
    /// - Parameters:
    ///   - node: The node's ID.
    ///   - directory: The output directory; created if missing.
    ///   - hosts: The node's host names and IP addresses, in addition to `localhost` and `127.0.0.1`. If it is
    ///     empty, the node keeps the names of its certificates in the directory.
    /// - Returns: The files to configure the node with.
    public func issue(
        node: UInt64,
        hosts: [String] = [],
        in directory: String,
        lifetimes: Lifetimes = Lifetimes(),
        now: Date = Date()
    ) throws(CertificateError) -> NodeCertificateFiles {
        let hosts = hosts.isEmpty ? IssuedCertificate.all(in: directory, of: node).flatMap(\.hosts) : hosts
        let subject = Subject(
            name: NodeCertificate.name(of: node),
            alternativeNames: NodeCertificate.names(node, hosts: hosts)
        )
        return try issue(subject, in: directory, lifetimes, now)
    }

    struct Subject {
        /// The common name, which also names the files.
        let name: String
        var alternativeNames: [GeneralName] = []
        var usages: [ExtendedKeyUsage.Usage] = [.serverAuth, .clientAuth]
    }

    func issue(
        _ subject: Subject,
        in directory: String,
        _ lifetimes: Lifetimes,
        _ now: Date
    ) throws(CertificateError) -> NodeCertificateFiles {
        try PrivateFile.createDirectory(directory)
        let files = NodeCertificateFiles(
            certificate: "\(directory)/\(subject.name).pem",
            key: "\(directory)/\(subject.name).key",
            authority: certificateFile
        )
        if isValid(files, for: subject, until: now + Double(lifetimes.renewalDays) * Self.day) { return files }
        let subjectKey = Self.newKey()
        let issued = try sign(subject, subjectKey.publicKey, lifetimes, now)
        // Write the key first: a key without its certificate is replaced next time, but a certificate without its key
        // would look complete.
        try subjectKey.write(to: files.key)
        try Certificate.write([issued], to: files.certificate)
        return files
    }

    func sign(
        _ subject: Subject,
        _ publicKey: Certificate.PublicKey,
        _ lifetimes: Lifetimes,
        _ now: Date
    ) throws(CertificateError) -> Certificate {
        guard certificate.notValidAfter > now else {
            throw .malformed(certificateFile, "the authority has expired, and must be replaced")
        }
        return try CertificateError.wrapping(subject.name) {
            try Certificate(
                version: .v3,
                serialNumber: Certificate.SerialNumber(),
                publicKey: publicKey,
                notValidBefore: now - Self.margin,
                notValidAfter: min(now + Double(lifetimes.nodeDays) * Self.day, certificate.notValidAfter),
                issuer: certificate.subject,
                subject: try DistinguishedName { CommonName(subject.name) },
                extensions: Certificate.Extensions {
                    Critical(BasicConstraints.notCertificateAuthority)
                    Critical(KeyUsage(digitalSignature: true))
                    try ExtendedKeyUsage(subject.usages)
                    if !subject.alternativeNames.isEmpty { SubjectAlternativeNames(subject.alternativeNames) }
                    if let identifier = certificate.keyIdentifier { AuthorityKeyIdentifier(keyIdentifier: identifier) }
                },
                issuerPrivateKey: key
            )
        }
    }

    /// Returns whether the files hold a matching key and certificate from this authority, for `subject`, valid past
    /// `date`.
    private func isValid(_ files: NodeCertificateFiles, for subject: Subject, until date: Date) -> Bool {
        guard let found = Certificate.all(in: files.certificate).first,
            let foundKey = try? Certificate.PrivateKey.read(files.key)
        else { return false }
        return foundKey.publicKey == found.publicKey && found.notValidAfter > date
            && found.commonNames == [subject.name] && found.alternativeNames == subject.alternativeNames
            && certificate.hasSigned(found)
    }

    // MARK: Helpers

    static let day: TimeInterval = 86_400
    /// Certificates are backdated by this much, to allow for clock skew between nodes.
    private static let margin: TimeInterval = 600

    static func newKey() -> Certificate.PrivateKey { Certificate.PrivateKey(P256.Signing.PrivateKey()) }
}
