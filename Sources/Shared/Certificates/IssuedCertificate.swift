package import FoundationEssentials
import X509

/// A node's certificate file. A directory can have it under three names, each with its key beside it:
///
///     node-‹id›.pem    from galactl cert create-node
///     ‹id›/node.pem    from the package's new-cluster
///     node.pem         in a node's own settings
package struct IssuedCertificate: Sendable {
    package let file: String
    let certificate: Certificate

    /// Returns nil if the file has no readable certificate.
    package init?(file: String) {
        guard let certificate = Certificate.all(in: file).first else { return nil }
        self.file = file
        self.certificate = certificate
    }

    package var keyFile: String { file.dropLast(".pem".count) + ".key" }
    package var hosts: [String] { certificate.hosts }
    package var issuedAt: Date { certificate.notValidBefore }

    package static func all(in directory: String, of node: UInt64) -> [Self] {
        files(in: directory).compactMap(Self.init).filter {
            $0.certificate.commonNames == [NodeCertificate.name(of: node)]
        }
    }

    static func files(in directory: String) -> [String] {
        let own = PrivateFile.names(in: directory).filter { $0.wholeMatch(of: #/node(-[0-9]+)?\.pem/#) != nil }
        return (own + filesInNodeFolders(of: directory)).map { "\(directory)/\($0)" }
    }

    /// Returns paths relative to the directory.
    static func filesInNodeFolders(of directory: String) -> [String] {
        PrivateFile.names(in: directory).filter { UInt64($0) != nil }.map { "\($0)/node.pem" }
            .filter { PrivateFile.exists("\(directory)/\($0)") }
    }
}
