package import FoundationEssentials
import SwiftASN1
import X509

/// Issues the certificates with which programs log in as an API key.
///
///     ‹directory›/client-ca.pem     the CA certificate, which the etcd gateway trusts
///     ‹directory›/client-ca.key     its key: it can issue a certificate for any API key; keep it off the nodes
///     ‹directory›/api-key-‹id›.pem  a client's certificate, with the common name api-key-‹id›
///     ‹directory›/api-key-‹id›.key  its key
///
/// It is separate from the nodes' ``CertificateAuthority``, so that no client passes the handshake between nodes.
package struct ClientAuthority: Sendable {
    static let fileName = "client-ca"
    private static let namePrefix = "api-key-"

    private let authority: CertificateAuthority
    private let directory: String

    package var certificateFile: String { authority.certificateFile }

    /// Opens the authority in a directory, creating both if necessary.
    package static func create(in directory: String, now: Date = Date()) throws(CertificateError) -> Self {
        try PrivateFile.createDirectory(directory)
        let path = "\(directory)/\(fileName)"
        let authority = try CertificateAuthority.create(at: path, named: "Gala client authority", .init(), now)
        return Self(authority: authority, directory: directory)
    }

    package static func open(in directory: String) throws(CertificateError) -> Self {
        Self(authority: try .open(at: "\(directory)/\(fileName)"), directory: directory)
    }

    /// Issues a certificate and its key, unless valid ones exist, and returns their paths.
    package func issue(
        apiKey: UInt64,
        now: Date = Date()
    ) throws(CertificateError) -> (certificate: String, key: String) {
        let subject = CertificateAuthority.Subject(name: "\(Self.namePrefix)\(apiKey)", usages: [.clientAuth])
        let files = try authority.issue(subject, in: directory, .init(), now)
        return (files.certificate, files.key)
    }

    /// Returns the API key that a certificate's common names map to.
    static func apiKey(named names: [String]) -> UInt64? {
        guard let id = names.first.flatMap({ UInt64($0.dropFirst(namePrefix.count)) }) else { return nil }
        return names == ["\(namePrefix)\(id)"] ? id : nil
    }

    /// Returns why a PEM file cannot be the clients' trust root, or nil if it can.
    package static func defect(ofFile file: String, nodeAuthority: String?) -> String? {
        let keys = Set(Certificate.all(in: file).map(\.publicKey))
        if keys.isEmpty { return "\(file) has no readable certificate" }
        let nodeKeys = nodeAuthority.map(Certificate.all(in:))?.map(\.publicKey) ?? []
        if keys.isDisjoint(with: nodeKeys) { return nil }
        return "\(file) has the nodes' authority, but clients need their own (galactl cert create-client-ca)"
    }

    /// Returns whether a file of a directory belongs to this authority, and not to the nodes'.
    static func owns(file: String) -> Bool { file == "\(fileName).pem" || file.hasPrefix(namePrefix) }
}
