package import FoundationEssentials
import X509

/// Renews the nodes' certificates and replaces their authority, in the directory that has the authority's key.
///
///     step      ca.pem      ca.key   next-ca.key   nodes' certificates
///     trust     old, new    old      new           old
///     issue     old, new    new                    new, with new keys
///     retire    new         new                    new
///
/// Nodes that are one step apart accept each other. A step can be repeated, and none needs the old authority's key.
///
/// Each new authority has its own subject and a key identifier, because TLS libraries cannot otherwise tell two
/// authorities apart. A node polls its files, dials again after a change, and closes the connections that it no longer
/// trusts.
///
/// Replacing the authority is the only way to make a leaked node key useless. Caddy and applications would not read a
/// revocation list. Cross-signing would need the old key, and existing authorities allow no intermediate. If the
/// cluster issued certificates, a leaked key could obtain its own successor.
package struct CertificateMaintenance: Sendable {
    /// Longer than the period in which nodes warn, so that an automatic renewal precedes the warning.
    package static let renewalDays = 60

    private let directory: String
    private let certificates: [IssuedCertificate]
    private let now: Date

    private var authorityFile: String { "\(directory)/ca.pem" }
    private var keyFile: String { "\(directory)/ca.key" }
    private var nextKeyFile: String { "\(directory)/next-ca.key" }

    /// - Parameter folders: Further directories with nodes' certificates.
    /// - Throws: Unless a trusted authority has signed each certificate, because its names will be signed again.
    package init(directory: String, folders: [String] = [], now: Date = Date()) throws {
        let authorityFile = "\(directory)/ca.pem"
        let trusted = try Certificate.read(authorityFile)
        for folder in folders.isEmpty ? [directory] : folders where IssuedCertificate.files(in: folder).isEmpty {
            throw MaintenanceError.noCertificates(folder)
        }
        certificates = try ([directory] + folders).flatMap(IssuedCertificate.files).map { file in
            guard let found = IssuedCertificate(file: file),
                trusted.contains(where: { $0.hasSigned(found.certificate) })
            else { throw MaintenanceError.foreign(file, authority: authorityFile) }
            return found
        }
        self.directory = directory
        self.now = now
    }

    // MARK: Renewal

    /// Renews the certificates that expire within `days`, and returns their files.
    package func renew(within days: Int = renewalDays) throws -> [String] {
        let authority = try CertificateAuthority.open(in: directory)
        let due = certificates.filter { expires($0.certificate, within: days) }
        guard due.isEmpty || !expires(authority.certificate, within: Self.renewalDays) else {
            throw MaintenanceError.authorityExpires(authorityFile)
        }
        for issued in due { try reissue(issued, by: authority) }
        return due.map(\.file)
    }

    private func expires(_ certificate: Certificate, within days: Int) -> Bool {
        certificate.notValidAfter <= now + Double(days) * CertificateAuthority.day
    }

    /// Under the same authority the key stays, so that a single file changes atomically.
    private func reissue(_ issued: IssuedCertificate, by authority: CertificateAuthority) throws {
        let old = issued.certificate
        let subject = CertificateAuthority.Subject(
            name: old.commonNames.joined(),
            alternativeNames: old.alternativeNames
        )
        let oldKey = try? Certificate.PrivateKey.read(issued.keyFile)
        let keepsKey = authority.certificate.hasSigned(old) && oldKey?.publicKey == old.publicKey
        let newKey = keepsKey ? nil : CertificateAuthority.newKey()
        let new = try authority.sign(subject, newKey?.publicKey ?? old.publicKey, .init(), now)
        try newKey?.write(to: issued.keyFile)
        try Certificate.write([new], to: issued.file)
        try NodeCertificateFiles(certificate: issued.file, key: issued.keyFile, authority: authorityFile)
            .verify(now: now)
    }

    // MARK: Replacing the authority

    /// Adds a new authority to the trusted ones, and returns the files that were written.
    package func trustNewAuthority() throws -> [String] {
        if !PrivateFile.exists(nextKeyFile) { try CertificateAuthority.newKey().write(to: nextKeyFile) }
        let key = try Certificate.PrivateKey.read(nextKeyFile)
        var trusted = try Certificate.read(authorityFile)
        if !trusted.contains(where: { $0.publicKey == key.publicKey }) {
            let name = CertificateAuthority.commonName
            trusted.append(try CertificateAuthority.selfSigned(by: key, named: name, .init(), now))
        }
        return try publish(trusted)
    }

    /// Gives each node a new key and a certificate from the new authority, and returns the certificates' files.
    package func issueFromNewAuthority() throws -> [String] {
        let trusted = try Certificate.read(authorityFile)
        let isPending = PrivateFile.exists(nextKeyFile)
        let key = try Certificate.PrivateKey.read(isPending ? nextKeyFile : keyFile)
        guard trusted.count > 1, trusted.last?.publicKey == key.publicKey else {
            throw MaintenanceError.noSuccessor(authorityFile)
        }
        if isPending { try PrivateFile.move(nextKeyFile, to: keyFile) }
        let authority = try CertificateAuthority.open(in: directory)
        let old = certificates.filter { !authority.certificate.hasSigned($0.certificate) }
        for issued in old { try reissue(issued, by: authority) }
        return old.map(\.file)
    }

    /// Removes all other authorities from the trusted ones, and returns the files that were written.
    package func retireOldAuthority() throws -> [String] {
        guard !PrivateFile.exists(nextKeyFile) else { throw MaintenanceError.notReissued(keyFile) }
        let current = try CertificateAuthority.open(in: directory).certificate
        for issued in certificates where !current.hasSigned(issued.certificate) {
            throw MaintenanceError.notReissued(issued.file)
        }
        return try publish([current])
    }

    /// Writes `ca.pem`, and its copy in each node's folder.
    private func publish(_ trusted: [Certificate]) throws -> [String] {
        let copies = certificates.map(\.file).filter { $0.hasSuffix("/node.pem") }
            .map { "\($0.dropLast("node.pem".count))ca.pem" }
        let files = [authorityFile] + copies.filter { $0 != authorityFile }
        for file in files { try Certificate.write(trusted, to: file) }
        return files
    }
}
