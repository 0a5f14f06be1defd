import ArgumentParser
import FoundationEssentials
import NIOHTTP1

struct MailCommands: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "mail",
        abstract: "Test the mail server, retry waiting mail and clear bounce marks.",
        subcommands: [MailTest.self, MailRetry.self, MailClearBounce.self]
    )
}

struct MailTest: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test",
        abstract: "Send one mail through a node and print the SMTP dialogue.",
        discussion: """
            Credentials are not printed. Exits with 1 unless the mail server accepts the mail. Use --endpoint to \
            choose the node.

            EXAMPLE
              galactl mail test you@example.org
            """
    )

    /// Longer than the node's own timeout for a mail.
    private static let timeoutSeconds = 45

    struct Report: Codable {
        let result: String
        let reason: String?
        let dialogue: [String]
    }

    @Argument(help: "The recipient's address.")
    var address: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let body = [UInt8](try JSONEncoder().encode(["address": address]))
        let response = try await connection.withCluster(defaultTimeout: Self.timeoutSeconds) {
            try await $0.request(.POST, "/v1/mail/test", headers: [("Content-Type", "application/json")], body: body)
        }
        let report = try response.decoded(Report.self)
        switch connection.output {
        case .json: try JSONOutput.write(report)
        case .table: Console.write(report.dialogue.map { $0.onOneLine + "\n" }.joined())
        }
        if let reason = report.reason?.onOneLine {
            let outcome = report.result == "unknown" ? "the mail may not have been accepted" : "the mail was not sent"
            throw Failure.failed("\(response.endpoint): \(outcome): \(reason)")
        }
        if connection.output == .table { Console.write("\(response.endpoint): the mail server accepted the mail\n") }
    }
}

struct MailRetry: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "retry",
        abstract: "Retry waiting mail now, after the mail server was repaired.",
        discussion: """
            Without this command, each mail is retried within six hours. A node that has seen many failures resumes \
            within 30 seconds.

            EXAMPLE
              galactl mail retry
            """
    )

    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let count = try await connection.withCluster { cluster in
            var count = 0
            for kind in ["account-mail", "mail", "address-mail", "bulk-mail", "bulk-address-mail"] {
                let jobs = try await JobCommands.View.list(cluster, status: "waiting", kind: kind).items
                for job in jobs where job.lastError != nil {
                    if try await replay(job.id, cluster) { count += 1 }
                }
            }
            return count
        }
        try Done(done: count == 1 ? "1 mail is due now" : "\(count) mails are due now").write(connection.output)
    }

    /// Returns false if the job has run in the meantime.
    private func replay(_ job: String, _ cluster: ClusterConnection) async throws -> Bool {
        for endpoint in cluster.endpoints {
            guard let response = try? await cluster.request(endpoint, .POST, "/v1/jobs/\(job.percentEncoded)/replay")
            else { continue }
            if response.status < 400 || response.status == 404 { return response.status != 404 }
            throw Failure.failed("\(endpoint): \(ClusterConnection.problem(response))")
        }
        throw Failure.unreachable("no node can be reached")
    }
}

struct MailClearBounce: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "clear-bounce",
        abstract: "Send mail to a bounced address again.",
        discussion: """
            Mail that was suppressed in the meantime is not sent.

            EXAMPLES
              galactl mail clear-bounce amelie
              galactl mail clear-bounce gus@example.org
            """
    )

    @Argument(help: "The username, numeric user ID or email address.")
    var user: String
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        if user.contains("@") {
            let body = [UInt8](try JSONEncoder().encode(["address": user]))
            let headers = [("Content-Type", "application/json")]
            _ = try await connection.withCluster {
                try await $0.request(.POST, "/v1/mail/clear-bounce", headers: headers, body: body)
            }
            return try Done(done: "cleared any bounce mark of \(user)").write(connection.output)
        }
        let found = try await connection.withCluster { try await $0.request(.DELETE, "bounce", ofUser: user) }
        try Done(done: "cleared any bounce mark of \(found.username) (id \(found.id))").write(connection.output)
    }
}
