import ArgumentParser
import GalaCertificates

extension CertificateCommands {
    struct CreateClientAuthority: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create-client-ca",
            abstract: "Create the CA for the etcd gateway's clients unless it exists.",
            discussion: """
                Writes client-ca.pem, which is every node's etcd.clientAuthority, and client-ca.key, which can issue a \
                certificate for any API key: keep it off the nodes.

                EXAMPLE
                  galactl cert create-client-ca --directory security
                """
        )

        @Option(help: "The directory of the CA files.")
        var directory: String

        func run() async throws {
            do throws(CertificateError) {
                print(try ClientAuthority.create(in: directory).certificateFile)
            } catch {
                throw Failure.failed("\(error)")
            }
        }
    }

    struct CreateClient: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "create-client",
            abstract: "Create a certificate and key that log in to the etcd gateway as an API key.",
            discussion: """
                The certificate has the API key's namespace, scopes and prefix, and ends when the API key is revoked. \
                An existing one is kept unless it expires within a month.

                EXAMPLE
                  galactl cert create-client 7043512345 --directory security
                """
        )

        @Argument(help: "The API key's ID, as in galactl api-key list.")
        var id: UInt64
        @Option(help: "The directory of the client CA's files. The client's files are written there too.")
        var directory: String

        func run() async throws {
            let authority: ClientAuthority
            do {
                authority = try ClientAuthority.open(in: directory)
            } catch {
                throw Failure.failed("\(error). --directory needs the files of galactl cert create-client-ca.")
            }
            do throws(CertificateError) {
                let files = try authority.issue(apiKey: id)
                print(files.certificate)
                print(files.key)
            } catch {
                throw Failure.failed("\(error)")
            }
        }
    }
}
