import ArgumentParser
import GalaCertificates

extension CertificateCommands {
    struct MaintenanceOptions: ParsableArguments {
        @Option(help: "The directory with ca.pem, ca.key and the nodes' certificates.")
        var directory: String
        @Option(help: "A further folder with a node's node.pem. May be repeated.")
        var folder: [String] = []

        /// Runs an operation, and prints and returns the files that it has written.
        @discardableResult
        func perform(_ operation: (CertificateMaintenance) throws -> [String]) throws -> [String] {
            let files = try reportingErrors {
                try operation(CertificateMaintenance(directory: directory, folders: folder))
            }
            for file in files { Console.write(file + "\n") }
            return files
        }
    }

    struct Renew: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "renew",
            abstract: "Renew the nodes' certificates that expire soon, with the names and keys that they have.",
            discussion: """
                Finds node-N.pem, N/node.pem and node.pem in the directory, and prints those that it has renewed. The \
                package runs it daily on a node that has /etc/gala/ca.key.

                EXAMPLES
                  galactl cert renew --directory cluster
                  galactl cert renew --directory cluster --days 3650
                """
        )

        @OptionGroup var options: MaintenanceOptions
        @Option(help: "Renew the certificates that expire within this many days.")
        var days = CertificateMaintenance.renewalDays

        func validate() throws {
            guard (0...3_650).contains(days) else { throw ValidationError("--days must be from 0 to 3650") }
        }

        func run() async throws {
            let renewed = try options.perform { try $0.renew(within: days) }
            printError(
                renewed.isEmpty
                    ? "No certificate expires within \(days) days."
                    : "Run galactl cert install on each node that does not read these files directly."
            )
        }
    }

    struct ReplaceAuthority: AsyncParsableCommand {
        enum Step: String, ExpressibleByArgument, CaseIterable {
            case trust, issue, retire
        }

        static let configuration = CommandConfiguration(
            commandName: "replace-ca",
            abstract: "Replace the cluster's CA and all nodes' keys, without an outage.",
            discussion: """
                Use it if the CA expires, its key is lost, or any key has leaked. trust adds a new CA to ca.pem. issue \
                gives each node a new key and certificate. retire removes the old CA from ca.pem. After each step, run \
                galactl cert install on every node.

                EXAMPLE
                  galactl cert replace-ca trust --directory cluster
                """
        )

        @Argument(help: "The step.")
        var step: Step
        @OptionGroup var options: MaintenanceOptions

        func run() async throws {
            let install = "Run galactl cert install on every node"
            switch step {
            case .trust:
                try options.perform { try $0.trustNewAuthority() }
                printError("\(install), and give ca.pem to every client. Then run the step issue.")
            case .issue:
                try options.perform { try $0.issueFromNewAuthority() }
                printError("\(install). Then run the step retire.")
            case .retire:
                try options.perform { try $0.retireOldAuthority() }
                printError("\(install), and give ca.pem to every client. They then refuse the old certificates.")
            }
        }
    }
}
