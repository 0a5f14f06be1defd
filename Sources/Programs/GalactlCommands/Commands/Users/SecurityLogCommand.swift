import ArgumentParser

struct SecurityLogCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "security-log",
        abstract: "List sensitive actions or refused logins, newest first.",
        discussion: """
            Actions are kept for 400 days, and refusals for 30. Each node adds up its refusals for a minute.

            EXAMPLES
              galactl security-log
              galactl security-log --refusals --user amelie
            """
    )

    /// An entry as returned by the API.
    struct View: Codable {
        let at: String
        let action: String
        let description: String
        let userId: String?
        let username: String?
        let organizationId: String?
        let subjectId: String?
        let subjectName: String?
        let apiKeyId: String?
        let client: String?
        let count: Int

        var row: [String] {
            let account = username ?? userId ?? apiKeyId.map { "key \($0)" }
            let cells: [String?] = [
                at, account, description, subjectName ?? subjectId, organizationId, client, "\(count)",
            ]
            return cells.map { $0?.onOneLine ?? "-" }
        }
    }

    @Flag(help: "List refused logins and refused actions.")
    var refusals = false
    @Option(help: "Only entries by or about this username or numeric ID.")
    var user: String?
    @Option(help: "The maximum number of entries to list.")
    var limit = 100
    @OptionGroup var connection: ConnectionOptions

    func validate() throws {
        guard limit > 0 else { throw ValidationError("--limit must be at least 1") }
    }

    func run() async throws {
        let found: [View] = try await connection.withCluster { cluster in
            var query = refusals ? "&list=refusals" : ""
            switch user.map(UserReference.init) {
            // Operators and erased users have entries, but no record to look up.
            case .id(let id): query += "&userId=\(id)"
            case .name(let name): query += "&userId=\(try await cluster.user(.name(name)).id)"
            case nil: break
            }
            return try await cluster.list("/v1/security-log", query: query, limit: limit).reportingTruncation()
        }
        guard connection.output == .table else { return try JSONOutput.write(["items": found]) }
        let titles = ["TIME", "ACCOUNT", "EVENT", "SUBJECT", "ORGANIZATION", "CLIENT", "COUNT"]
        Console.write(found.isEmpty ? "there are no entries\n" : Table(titles, found.map(\.row)).text)
    }
}
