import ArgumentParser
import GalaCertificates

struct CertificateCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cert",
        abstract: "Create, renew and list the certificates that authenticate nodes and clients.",
        subcommands: [
            CreateAuthority.self, CreateNode.self, Renew.self, ReplaceAuthority.self, Install.self,
            CreateClientAuthority.self, CreateClient.self, List.self,
        ]
    )

    struct CreateAuthority: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create-ca",
            abstract: "Create the cluster's certificate authority (CA) unless it exists.",
            discussion: """
                Writes ca.pem, which every node needs, and ca.key, which no node needs: store it separately.

                EXAMPLE
                  galactl cert create-ca --directory security
                """
        )

        @Option(help: "The directory of the CA files.")
        var directory: String

        func run() async throws {
            do throws(CertificateError) {
                print(try CertificateAuthority.create(in: directory).certificateFile)
            } catch {
                throw Failure.failed("\(error)")
            }
        }
    }

    struct CreateNode: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create-node",
            abstract: "Create a node's certificate and key unless valid ones exist.",
            discussion: """
                The certificate covers the node, localhost, 127.0.0.1 and every --host. Without --host, it keeps \
                the names of the node's certificate in the directory. One that expires within a month is renewed.

                EXAMPLE
                  galactl cert create-node 1 --directory security --host node1.example.org
                """
        )

        @Argument(help: "The node ID.")
        var node: UInt64
        @Option(help: "The directory of the CA files. The node's files are written there too.")
        var directory: String
        @Option(help: "A host name or IP address of the node. May be repeated.")
        var host: [String] = []

        func run() async throws {
            try reportingErrors {
                let authority = try CertificateAuthority.open(in: directory)
                let files = try authority.issue(node: node, hosts: host, in: directory)
                try files.verify()
                print(files.certificate)
                print(files.key)
            }
        }
    }

    static func reportingErrors<Value>(_ body: () throws -> Value) throws -> Value {
        do {
            return try body()
        } catch {
            throw Failure.failed("\(error)")
        }
    }
}
