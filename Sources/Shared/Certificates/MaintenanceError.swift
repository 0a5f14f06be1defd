/// A reason not to renew, replace or install certificates. Each case has the file or directory concerned.
package enum MaintenanceError: Error, Hashable, CustomStringConvertible {
    case noCertificates(String)
    case foreign(String, authority: String)
    case ambiguous(String)
    case notValidNow(String)
    case authorityExpires(String)
    case noSuccessor(String)
    case notReissued(String)

    package var description: String {
        switch self {
        case .noCertificates(let directory):
            "\(directory) has no node-N.pem, N/node.pem or node.pem: name the folders that have the nodes' certificates"
        case .foreign(let file, let authority):
            "no authority in \(authority) has signed \(file): issue it again with galactl cert create-node"
        case .ambiguous(let file):
            "\(file) has two authorities with one name, so peers refuse the certificates of one: remove the newer "
                + "one, and use galactl cert replace-ca"
        case .notValidNow(let file):
            "\(file) or its authority is not valid now: check this machine's clock, or run galactl cert renew"
        case .authorityExpires(let file):
            "the authority in \(file) expires too soon to renew a certificate: run galactl cert replace-ca trust"
        case .noSuccessor(let file):
            "\(file) has no new authority: run galactl cert replace-ca trust first"
        case .notReissued(let file):
            "\(file) still belongs to the old authority: run galactl cert replace-ca issue first"
        }
    }
}
