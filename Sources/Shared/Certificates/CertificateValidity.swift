package import FoundationEssentials
import X509

/// The period in which the certificates of a PEM file can be used.
package struct CertificateValidity: Hashable, Sendable {
    package let start: Date
    package let end: Date

    /// A chain is valid while all its certificates are. Nil if the file has none.
    package init?(chainFile: String) {
        let chain = Certificate.all(in: chainFile)
        guard let start = chain.map(\.notValidBefore).max(), let end = chain.map(\.notValidAfter).min() else {
            return nil
        }
        self.start = start
        self.end = end
    }

    /// One valid authority is enough, so an old one may stay in the file beside its successor. Nil if there is none.
    ///
    /// - Parameter chainFile: If given, only the authorities that have signed a certificate in it count, and the result
    ///   is nil if there is none.
    package init?(authorityFile: String, signing chainFile: String? = nil) {
        var authorities = Certificate.all(in: authorityFile)
        if let chainFile {
            let chain = Certificate.all(in: chainFile)
            authorities.removeAll { !chain.contains(where: $0.hasSigned) }
        }
        guard let start = authorities.map(\.notValidBefore).min(), let end = authorities.map(\.notValidAfter).max()
        else { return nil }
        self.start = start
        self.end = end
    }
}
