import APIRequestHandling
import ArgumentParser
import Domain
import EmbeddedNode
import GalaNode
import IDGen
import KVStore
import Logging

/// Creates many users with open sessions, for `dispatch.py` and `population.py` in `Benchmarks/HTTP`.
///
/// Over HTTP, each would cost two password hashes of 0.3 s. Here all share one real hash. The tool runs in place of one
/// node's `gala`, and the other nodes must be running.
@main
struct BenchUsersCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bench-users",
        abstract: "Create users in the cluster of a stopped node, and print the id and a refresh token of each.",
        discussion: """
            Stop one node, run this with its configuration, and start the node again. The users are named bench0, \
            bench1 and so on. Their password is random and is not kept. Existing users only get a new session.

            With --bulk, the users have varied names and details, and are written in large transactions. No client \
            may use the cluster meanwhile, and an interrupted load cannot be resumed. Only --sessions of them, spread \
            evenly over all numbers below --count, get a session.

            EXAMPLES
              bench-users --config node1.json --count 10000 > users.txt
              bench-users --config node1.json --bulk --count 100000
              bench-users --config node1.json --bulk --first 100000 --count 1000000 --sessions 5000 > users.txt
            """
    )

    private static let writers = 64
    private static let attempts = 10

    @Option(help: "Configuration file of the stopped node that this tool replaces.")
    var config: String
    @Option(help: "Number of users.")
    var count: Int
    @Flag(help: "Write the users in large transactions.")
    var bulk = false
    @Option(help: "With --bulk, the number of users that earlier runs have created. They are part of --count.")
    var first = 0
    @Option(help: "With --bulk, the number of users who get a session.")
    var sessions = 0

    func validate() throws {
        guard count > 0 else { throw ValidationError("--count must be at least 1") }
        guard bulk || (first == 0 && sessions == 0) else { throw ValidationError("--first and --sessions need --bulk") }
        guard (0...count).contains(first), (0...count).contains(sessions) else {
            throw ValidationError("--first and --sessions must be from 0 to --count")
        }
        guard SyntheticUser.numbers.contains(count - 1) else {
            throw ValidationError("--count must be at most \(SyntheticUser.numbers.count)")
        }
    }

    func run() async throws {
        LoggingSystem.bootstrap { label in
            var handler = StreamLogHandler.standardError(label: label)
            handler.logLevel = .warning
            return handler
        }
        let logger = Logger(label: "bench-users")
        let node =
            if bulk {
                try await Node.start(MemberSettings(path: config).configuration(), logger: logger)
            } else {
                try await NodeFile(path: config).start(logger)
            }
        do {
            _ = try await Database(node).snapshot(patience: .seconds(30))
            for line in try await bulk ? load(on: node) : createAll(on: node) { print(line) }
        } catch {
            await node.stop()
            throw error
        }
        await node.stop()
    }

    private func createAll(on node: Node) async throws -> [String] {
        guard let hash = PasswordHash.of(Base64.encodeForAddresses(SystemSecrets().random(24)))?.text else {
            throw ValidationError("there is not enough memory to hash a password")
        }
        return try await Self.lines(count, on: node) { try await Self.create("bench\($0)", hash, $1) }
    }

    private func load(on node: Node) async throws -> [String] {
        try await BulkLoader(store: node).load(first..<count)
        return try await Self.lines(sessions, on: node) { [count, sessions] index, accounts in
            let id = SyntheticUser((2 * index + 1) * count / (2 * sessions)).id
            return try await Self.retrying("user \(id) cannot get a session") {
                Self.line(try await accounts.openSession(accounts.loginCandidate(id)))
            }
        }
    }

    /// Makes `count` lines of output concurrently, in any order.
    private static func lines(
        _ count: Int,
        on node: Node,
        _ make: @escaping @Sendable (Int, Accounts) async throws -> String
    ) async throws -> [String] {
        let database = Database(node)
        let ids = SnowflakeSource(database, .init(now: { node.now }, sleep: { try await Task.sleep(for: $0) }))
        let lease = Task { await ids.keepLease() }
        defer { lease.cancel() }
        let accounts = Accounts(Services(database: database, ids: ids), secrets: SystemSecrets())
        return try await withThrowingTaskGroup(of: [String].self) { group in
            for writer in 0..<writers {
                group.addTask {
                    var lines: [String] = []
                    for number in stride(from: writer, to: count, by: writers) {
                        lines.append(try await make(number, accounts))
                    }
                    return lines
                }
            }
            var all: [String] = []
            for try await lines in group { all += lines }
            return all
        }
    }

    private static func create(_ name: String, _ hash: String, _ accounts: Accounts) async throws -> String {
        guard let username = Username(name) else { throw ValidationError("\(name) is not a valid user name") }
        let profile = Profile(name: name, email: "\(name)@example.org", dateOfBirth: nil, location: nil)
        return try await retrying("\(name) cannot be created") {
            if try await accounts.loginCandidate(named: username) == nil {
                _ = try await accounts.signUp(
                    .init(username: username, passwordHash: hash, profile: profile, roles: .donor)
                )
            }
            guard let candidate = try await accounts.loginCandidate(named: username) else { return nil }
            return line(try await accounts.openSession(candidate))
        }
    }

    private static func line(_ grant: Accounts.SessionGrant) -> String {
        "\(grant.user) \(Base64.encodeForAddresses(grant.refreshToken.bytes))"
    }

    /// Retries after store errors and nil results, because leaders move while a node is replaced.
    private static func retrying(_ failure: String, _ body: () async throws -> String?) async throws -> String {
        for _ in 0..<attempts {
            do {
                if let line = try await body() { return line }
            } catch is TransactionError {
                try await Task.sleep(for: .milliseconds(200))
            }
        }
        throw ValidationError("\(failure); are the other nodes running?")
    }
}
