internal import SwiftASN1
internal import X509

extension Certificate {
    /// Returns the certificates in a PEM file; empty if it cannot be read.
    static func all(in path: String) -> [Certificate] {
        guard let text = try? PrivateFile.readText(path) else { return [] }
        let documents = (try? PEMDocument.parseMultiple(pemString: text)) ?? []
        return documents.compactMap { try? Certificate(pemDocument: $0) }
    }

    var commonNames: [String] {
        subject.joined().filter { $0.type == .RDNAttributeType.commonName }.map { "\($0.value)" }
    }
}
