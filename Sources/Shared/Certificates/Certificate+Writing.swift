import SwiftASN1
import X509

// Each PEM document ends with a line break, so that files can be concatenated.

extension Certificate {
    static func write(_ certificates: [Certificate], to path: String) throws(CertificateError) {
        let documents = try CertificateError.wrapping(path) { try certificates.map { try $0.serializeAsPEM() } }
        try PrivateFile.replace(path, with: documents.map { $0.pemString + "\n" }.joined())
    }
}

extension Certificate.PrivateKey {
    func write(to path: String) throws(CertificateError) {
        let document = try CertificateError.wrapping(path) { try serializeAsPEM() }
        try PrivateFile.replace(path, with: document.pemString + "\n")
    }
}
