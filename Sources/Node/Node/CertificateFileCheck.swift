import Glibc
import NIOSSL

/// Loads certificate files the way connections will, so that a node does not start with unusable ones.
public enum CertificateFileCheck {
    public enum File: Hashable, Sendable {
        /// The certificate chain.
        case certificate
        /// The certificate's private key.
        case key
        /// The trusted certificate authority.
        case authority
    }

    /// A validation error for one file.
    public struct Fault: Hashable, Sendable {
        public let file: File
        /// The problem, including the file's path.
        public let rule: String
    }

    /// Returns the validation errors of the files; empty if they are usable.
    ///
    /// - Parameters:
    ///   - certificate: The path of the certificate.
    ///   - key: The path of its key.
    ///   - authority: The path of the authority's certificate, if peers must present certificates.
    public static func faults(certificate: String, key: String, authority: String? = nil) -> [Fault] {
        var faults: [Fault] = []
        func read<Value>(_ file: File, _ path: String, _ expected: String, _ load: (String) throws -> Value) -> Value? {
            if let value = try? load(path) { return value }
            let rule = access(path, R_OK) == 0 ? "\(path) holds no \(expected)" : "\(path) cannot be read"
            faults.append(Fault(file: file, rule: rule))
            return nil
        }
        let chain = read(.certificate, certificate, "certificate as PEM") { try NIOSSLCertificate.fromPEMFile($0) }
        let ownKey = read(.key, key, "key as PEM") { try NIOSSLPrivateKey(file: $0, format: .pem) }
        if let authority {
            _ = read(.authority, authority, "certificate as PEM") { try NIOSSLCertificate.fromPEMFile($0) }
        }
        guard let chain, let ownKey else { return faults }
        let pair = TLSConfiguration.makeServerConfiguration(
            certificateChain: chain.map { .certificate($0) },
            privateKey: .privateKey(ownKey)
        )
        if (try? NIOSSLContext(configuration: pair)) == nil {
            faults.append(Fault(file: .key, rule: "\(key) does not belong to the certificate in \(certificate)"))
        }
        return faults
    }
}
