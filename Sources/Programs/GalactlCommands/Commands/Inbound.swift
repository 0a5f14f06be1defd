import ArgumentParser
import Crypto
import FoundationEssentials
import GalaText
import Glibc
import NIOHTTP1

/// The delivery command of a mail server. Its exit codes are those of `sysexits.h`, which Postfix and Exim interpret.
struct Inbound: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "inbound",
        abstract: "Sign the mail on standard input and forward it to the cluster.",
        discussion: """
            For a pipe in a mail server's aliases. It needs a copy of the nodes' inbound.secrets file, and no token. \
            Forwarding a mail twice has no further effect.

            Exit codes: 0 accepted, 65 too large (the mail server returns the mail), 75 any other failure (it retries).

            EXAMPLES
              galactl inbound --secrets var/security/inbound.json < question.eml
              gala: "|/usr/bin/galactl inbound --secrets /etc/gala-inbound.json --endpoint https://gala.example.org"
            """
    )

    private static let timeoutSeconds = 60
    private static let permanentFailure: Int32 = 65
    private static let temporaryFailure: Int32 = 75

    private struct Outcome: Codable {
        let result: String
        let caseId: String?
    }

    @Option(help: ArgumentHelp(#"The file {"secrets": ["…"]}. Each of them signs."#, valueName: "file"))
    var secrets: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let response: ClusterConnection.Response
        do {
            response = try await forward(try Console.readAll(), secrets: try readSecrets())
        } catch {
            try fail("\(error)", Self.temporaryFailure)
        }
        guard response.status == 200, let outcome = try? response.decoded(Outcome.self) else {
            let code = response.status == 413 ? Self.permanentFailure : Self.temporaryFailure
            try fail(ClusterConnection.problem(response), code)
        }
        switch connection.output {
        case .json: try JSONOutput.write(outcome)
        case .table: Console.write((outcome.caseId.map { "case \($0)" } ?? outcome.result) + "\n")
        }
    }

    /// Returns the `Gala-Signature` of a body.
    static func signature(of body: [UInt8], secrets: [String], at seconds: Int) -> String {
        let digests = secrets.map { secret in
            var mac = HMAC<SHA256>(key: SymmetricKey(data: Array(secret.utf8)))
            mac.update(data: Array("\(seconds).".utf8))
            mac.update(data: body)
            return ",v1=" + mac.finalize().hexadecimal
        }
        return "t=\(seconds)" + digests.joined()
    }

    private func readSecrets() throws(Failure) -> [String] {
        guard let text = FileManager.default.contents(atPath: secrets) else {
            throw .failed("\(secrets) cannot be read")
        }
        guard let found = try? JSONDecoder().decode([String: [String]].self, from: text)["secrets"], !found.isEmpty
        else { throw .failed(#"\#(secrets) must be {"secrets": ["…"]}"#) }
        return found
    }

    /// Returns the first response that is not a server's failure. The request is idempotent, so any node can be next.
    private func forward(_ mail: [UInt8], secrets: [String]) async throws -> ClusterConnection.Response {
        let cluster = ClusterConnection(
            endpoints: try connection.endpoints(),
            token: nil,
            authorities: try connection.authorities(),
            timeoutSeconds: connection.timeout ?? Self.timeoutSeconds
        )
        var failures: [String] = []
        for endpoint in cluster.endpoints {
            let signature = Self.signature(of: mail, secrets: secrets, at: time(nil))
            let headers = [("Content-Type", "message/rfc822"), ("Gala-Signature", signature)]
            do {
                let response = try await cluster.request(endpoint, .POST, "/v1/inbound", headers: headers, body: mail)
                if response.status < 500 {
                    await cluster.close()
                    return response
                }
                failures.append("\(endpoint): \(ClusterConnection.problem(response))")
            } catch {
                failures.append("\(endpoint): \(ClusterConnection.text(error))")
            }
        }
        await cluster.close()
        throw Failure.unreachable(failures.joined(separator: "; "))
    }

    private func fail(_ reason: String, _ code: Int32) throws -> Never {
        printError("galactl: \(reason)")
        throw ExitCode(code)
    }
}
