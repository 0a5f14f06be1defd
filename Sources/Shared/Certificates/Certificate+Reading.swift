import GalaText
import SwiftASN1
import X509

extension Certificate {
    /// Returns the certificates in a PEM file; empty if it cannot be read.
    static func all(in path: String) -> [Certificate] { (try? read(path)) ?? [] }

    /// Returns the certificates in a PEM file, of which there is at least one.
    static func read(_ path: String) throws(CertificateError) -> [Certificate] {
        let certificates = all(inText: try PrivateFile.readText(path))
        guard !certificates.isEmpty else { throw .malformed(path, "it has no PEM certificate") }
        return certificates
    }

    static func all(inText text: String) -> [Certificate] {
        let documents = (try? PEMDocument.parseMultiple(pemString: text)) ?? []
        return documents.compactMap { try? Certificate(pemDocument: $0) }
    }

    var commonNames: [String] {
        subject.joined().filter { $0.type == .RDNAttributeType.commonName }.map { "\($0.value)" }
    }

    var alternativeNames: [GeneralName] { (try? extensions.subjectAlternativeNames).map { Array($0) } ?? [] }

    /// The alternative names as text.
    var hosts: [String] {
        alternativeNames.map { name in
            switch name {
            case .dnsName(let name): name
            case .ipAddress(let address): NetworkAddress(Array(address.bytes))?.description ?? ""
            default: "\(name)"
            }
        }
    }

    /// Nil in the authorities of earlier releases.
    var keyIdentifier: ArraySlice<UInt8>? { (try? extensions.subjectKeyIdentifier)?.keyIdentifier }

    func hasSigned(_ other: Certificate) -> Bool { publicKey.isValidSignature(other.signature, for: other) }
}

extension Certificate.PrivateKey {
    static func read(_ path: String) throws(CertificateError) -> Self {
        let text = try PrivateFile.readText(path)
        return try CertificateError.wrapping(path) { try Self(pemEncoded: text) }
    }
}

extension CertificateError {
    static func wrapping<R>(_ file: String, _ body: () throws -> R) throws(CertificateError) -> R {
        do {
            return try body()
        } catch {
            throw .malformed(file, "\(error)")
        }
    }
}
