internal import Crypto
public import FoundationEssentials
internal import SwiftASN1
internal import X509

/// A cluster's certificate authority, which determines the nodes that belong to it.
///
///     ‹directory›/ca.pem         the CA certificate: the only trust root of every node
///     ‹directory›/ca.key         its key: needed only to issue certificates; keep it off the nodes
///     ‹directory›/node-‹id›.pem  a node's certificate: for node-‹id›, its hosts, and localhost
///     ‹directory›/node-‹id›.key  its key
///
/// Keys are P-256. Files have mode 0600 and are written atomically. All operations are idempotent: existing valid files
/// are kept.
public struct CertificateAuthority: Sendable {
    /// The path of the CA certificate.
    public let certificateFile: String
    private let certificate: Certificate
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
        return try create(at: "\(directory)/ca", named: "Gala cluster authority", lifetimes, now)
    }

    /// - Parameter path: That of both files, without the extension.
    static func create(
        at path: String,
        named commonName: String,
        _ lifetimes: Lifetimes,
        _ now: Date
    ) throws(CertificateError) -> CertificateAuthority {
        let (certificateFile, keyFile) = ("\(path).pem", "\(path).key")
        switch (PrivateFile.exists(certificateFile), PrivateFile.exists(keyFile)) {
        case (true, true): return try open(at: path)
        case (true, false): throw .incomplete(keyFile)
        case (false, true): throw .incomplete(certificateFile)
        case (false, false): break
        }
        let key = Certificate.PrivateKey(P256.Signing.PrivateKey())
        let certificate = try wrappingErrors(certificateFile) {
            let name = try DistinguishedName { CommonName(commonName) }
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
                },
                issuerPrivateKey: key
            )
        }
        try PrivateFile.write(try pem(of: key, keyFile), to: keyFile)
        try PrivateFile.write(try pem(of: certificate, certificateFile), to: certificateFile)
        return CertificateAuthority(certificateFile: certificateFile, certificate: certificate, key: key)
    }

    /// Opens the authority in a directory.
    public static func open(in directory: String) throws(CertificateError) -> CertificateAuthority {
        try open(at: "\(directory)/ca")
    }

    static func open(at path: String) throws(CertificateError) -> CertificateAuthority {
        let (certificateFile, keyFile) = ("\(path).pem", "\(path).key")
        let certificateText = try PrivateFile.readText(certificateFile)
        let keyText = try PrivateFile.readText(keyFile)
        let certificate = try wrappingErrors(certificateFile) { try Certificate(pemEncoded: certificateText) }
        let key = try wrappingErrors(keyFile) { try Certificate.PrivateKey(pemEncoded: keyText) }
        guard key.publicKey == certificate.publicKey else { throw .otherKey(keyFile) }
        return CertificateAuthority(certificateFile: certificateFile, certificate: certificate, key: key)
    }

    /// Issues a node's certificate and key, unless valid ones exist.
    ///
    /// - Parameters:
    ///   - node: The node's ID.
    ///   - directory: The output directory; created if missing.
    ///   - hosts: The node's host names and IP addresses, in addition to `localhost` and `127.0.0.1`.
    /// - Returns: The files to configure the node with.
    public func issue(
        node: UInt64,
        hosts: [String] = [],
        in directory: String,
        lifetimes: Lifetimes = Lifetimes(),
        now: Date = Date()
    ) throws(CertificateError) -> NodeCertificateFiles {
        let subject = Subject(
            name: NodeCertificate.name(of: node),
            alternativeNames: NodeCertificate.names(node, hosts: hosts),
            usages: [.serverAuth, .clientAuth]
        )
        return try issue(subject, in: directory, lifetimes, now)
    }

    struct Subject {
        /// The common name, which also names the files.
        let name: String
        var alternativeNames: [GeneralName] = []
        let usages: [ExtendedKeyUsage.Usage]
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
        let subjectKey = Certificate.PrivateKey(P256.Signing.PrivateKey())
        let issued = try Self.wrappingErrors(files.certificate) {
            try Certificate(
                version: .v3,
                serialNumber: Certificate.SerialNumber(),
                publicKey: subjectKey.publicKey,
                notValidBefore: now - Self.margin,
                notValidAfter: min(now + Double(lifetimes.nodeDays) * Self.day, certificate.notValidAfter),
                issuer: certificate.subject,
                subject: try DistinguishedName { CommonName(subject.name) },
                extensions: Certificate.Extensions {
                    Critical(BasicConstraints.notCertificateAuthority)
                    Critical(KeyUsage(digitalSignature: true))
                    try ExtendedKeyUsage(subject.usages)
                    if !subject.alternativeNames.isEmpty { SubjectAlternativeNames(subject.alternativeNames) }
                },
                issuerPrivateKey: key
            )
        }
        // Write the key first: a key without its certificate is replaced next time, but a certificate without its key
        // would look complete.
        try PrivateFile.write(try Self.pem(of: subjectKey, files.key), to: files.key)
        try PrivateFile.write(try Self.pem(of: issued, files.certificate), to: files.certificate)
        return files
    }

    /// Returns whether the files hold a matching key and certificate from this authority, for `subject`, valid past
    /// `date`.
    private func isValid(_ files: NodeCertificateFiles, for subject: Subject, until date: Date) -> Bool {
        guard let certificateText = try? PrivateFile.readText(files.certificate),
            let keyText = try? PrivateFile.readText(files.key),
            let found = try? Certificate(pemEncoded: certificateText),
            let foundKey = try? Certificate.PrivateKey(pemEncoded: keyText)
        else { return false }
        let foundNames = (try? found.extensions.subjectAlternativeNames).map { Array($0) } ?? []
        return foundKey.publicKey == found.publicKey && found.notValidAfter > date
            && found.commonNames == [subject.name] && foundNames == subject.alternativeNames
            && certificate.publicKey.isValidSignature(found.signature, for: found)
    }

    // MARK: Helpers

    private static let day: TimeInterval = 86_400
    /// Certificates are backdated by this much, to allow for clock skew between nodes.
    private static let margin: TimeInterval = 600

    private static func wrappingErrors<R>(_ file: String, _ body: () throws -> R) throws(CertificateError) -> R {
        do {
            return try body()
        } catch {
            throw .malformed(file, "\(error)")
        }
    }

    private static func pem(of key: Certificate.PrivateKey, _ file: String) throws(CertificateError) -> String {
        try wrappingErrors(file) { try key.serializeAsPEM().pemString }
    }

    private static func pem(of certificate: Certificate, _ file: String) throws(CertificateError) -> String {
        try wrappingErrors(file) { try certificate.serializeAsPEM().pemString }
    }
}
