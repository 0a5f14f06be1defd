import GalaText
import SwiftASN1
import X509

/// The paths of a node's PEM files: its identity and its trust root.
public struct NodeCertificateFiles: Hashable, Sendable {
    /// The node's certificate.
    public let certificate: String
    /// The certificate's private key.
    public let key: String
    /// The certificate of the cluster's authority.
    public let authority: String

    public init(certificate: String, key: String, authority: String) {
        self.certificate = certificate
        self.key = key
        self.authority = authority
    }

    /// The unparsed contents of the files.
    public struct Contents: Hashable, Sendable {
        /// The node's certificate.
        public let certificate: [UInt8]
        /// The certificate's private key.
        public let key: [UInt8]
        /// The certificate of the cluster's authority.
        public let authority: [UInt8]
    }

    /// Reads the files.
    public func contents() throws(CertificateError) -> Contents {
        Contents(
            certificate: try PrivateFile.read(certificate),
            key: try PrivateFile.read(key),
            authority: try PrivateFile.read(authority)
        )
    }
}

/// The naming of nodes in certificates.
public enum NodeCertificate {
    /// Returns a node's subject alternative name, `node-‹id›`.
    public static func name(of node: UInt64) -> String { "node-\(node)" }

    /// Returns the DNS names in a certificate; empty if it has none or cannot be parsed.
    ///
    /// - Parameter certificate: The DER-encoded certificate.
    public static func hostNames(in certificate: [UInt8]) -> [String] {
        guard let parsed = try? Certificate(derEncoded: certificate),
            let names = try? parsed.extensions.subjectAlternativeNames
        else { return [] }
        return names.compactMap { if case .dnsName(let name) = $0 { name } else { nil } }
    }

    static func names(_ node: UInt64, hosts: [String]) -> [GeneralName] {
        var names: [GeneralName] = []
        for host in [name(of: node), "localhost", "127.0.0.1"] + hosts {
            let name = address(host) ?? .dnsName(host)
            if !names.contains(name) { names.append(name) }
        }
        return names
    }

    private static func address(_ text: String) -> GeneralName? {
        guard let bytes = NetworkAddress(literal: text)?.bytes else { return nil }
        return .ipAddress(ASN1OctetString(contentBytes: bytes[...]))
    }
}

/// An error in creating or reading certificates.
public enum CertificateError: Error, Hashable, Sendable, CustomStringConvertible {
    /// A file system operation failed with this `errno`.
    case file(String, operation: String, code: Int32)
    /// A file's contents could not be parsed or generated.
    case malformed(String, String)
    /// This file is missing from a certificate and key pair.
    case incomplete(String)
    /// A key does not belong to its certificate.
    case otherKey(String)

    public var description: String {
        switch self {
        case .file(let path, let operation, let code): "cannot \(operation) \(path) (errno \(code))"
        case .malformed(let path, let reason): "\(path) is malformed: \(reason)"
        case .incomplete(let path): "\(path) is missing from its certificate and key pair: restore it, or remove both"
        case .otherKey(let path): "\(path) does not belong to the certificate beside it"
        }
    }
}
