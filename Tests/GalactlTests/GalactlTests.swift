import ArgumentParser
import NIOHTTP1
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct GalactlTests {
    /// Otherwise the parser derives the name by reflection at each start, which nearly doubles the time of a command.
    @Test func everyCommandStatesItsName() {
        var commands: [any ParsableCommand.Type] = [Galactl.self]
        while let command = commands.popLast() {
            expect(command.configuration.commandName != nil, "\(command)")
            commands += command.configuration.subcommands
        }
    }

    @Test func tablesAreAsWideAsTheirCells() {
        let table = Table(["NODE", "STATE"], [["1", "up"], ["100000", "down"]])
        expectEqual(table.text, "NODE    STATE\n1       up\n100000  down\n")
    }

    @Test func viewsBecomeTables() {
        let view = ClusterView(
            cluster: "local",
            answeredBy: "1",
            nodes: [.init(id: "1", address: "a:1", state: "up"), .init(id: "2", address: "b:2", state: "down")],
            partitions: [
                .init(id: "1", replicas: ["1", "2"], leader: "1", term: "3", committedIndex: "9", appliedIndex: "8"),
                .init(
                    id: "2",
                    keys: .init(lower: "0167", upper: "101555", epoch: "3"),
                    replicas: ["1", "2"],
                    leader: nil,
                    term: "4",
                    committedIndex: "9",
                    appliedIndex: "8"
                ),
            ]
        )
        expectEqual(
            view.nodesTable.text,
            """
            NODE  ADDRESS  STATE  LEADS  PARTITIONS
            1     a:1      up     1      1
            2     b:2      down   0      -

            """
        )
        expectEqual(
            view.partitionsTable.text,
            """
            PARTITION  LEADER  TERM  COMMITTED  APPLIED  REPLICAS  EPOCH  KEYS
            1          1       3     9          8        1,2       -      -
            2          none    4     9          8        1,2       3      01"g" … 101555

            """
        )
    }

    @Test func theUserTableIsSanitized() {
        let user = UserView(
            id: "7",
            username: "amelie",
            name: "A\u{1B}[2J",
            email: "a@b.c",
            roles: ["donor", "agent"],
            createdAt: "2026-03-01T00:00:00.000Z"
        )
        expectEqual(
            UserView.table([user]).text,
            """
            ID  USERNAME  NAME        ROLES        SINCE
            7   amelie    A\\u{1B}[2J  donor,agent  2026-03-01T00:00:00.000Z

            """
        )
    }

    @Test func digitsAreAnIDAndNeverAName() {
        for text in ["7", "18446744073709551615"] { expectEqual(UserReference(text), .id(text)) }
        for text in ["amelie", "7a", "07", "+7", "18446744073709551616", ""] {
            expectEqual(UserReference(text), .name(text))
        }
    }

    @Test func aPasswordIsTheFirstLine() throws {
        try expectEqual(UserCreateAdmin.firstLine(Array("secret word\r\nrest".utf8)), "secret word")
        expectThrows(Failure.self) { try UserCreateAdmin.firstLine([]) }
        expectThrows(Failure.self) { try UserCreateAdmin.firstLine([0xFF]) }
    }

    @Test func verificationReportsViolations() {
        let sound = Verify.Report(
            holds: true,
            at: "7",
            time: "2026-11-21T12:00:00.000Z",
            counts: ["transfers": 2, "accounts": 3],
            currencies: [],
            breachCount: 0,
            breaches: [],
            warningCount: 0,
            warnings: []
        )
        expectEqual(
            Verify.text(sound),
            """
            As of 2026-11-21T12:00:00.000Z:

            RECORDS    COUNT
            accounts   3
            transfers  2

            All checks passed.

            """
        )
        var warned = sound
        warned.warningCount = 2
        warned.warnings = [.init(rule: "order-balance", detail: "order 7")]
        expectSuffix(Verify.text(warned), "order-balance  order 7\n… and 1 more\n\nAll checks passed.\n")
        let broken = Verify.Report(
            holds: false,
            at: "7",
            time: "2026-11-21T12:00:00.000Z",
            counts: [:],
            currencies: [
                .init(currency: "USD", debits: "5", credits: "4", pendingDebits: "0", pendingCredits: "0")
            ],
            breachCount: 3,
            breaches: [.init(rule: "double-entry", detail: "USD: debits 5, credits 4")],
            warningCount: 0,
            warnings: []
        )
        expectNoThrow { try Verify.judge(sound) }
        let breach = expectThrows(Failure.self) { try Verify.judge(broken) }
        expectEqual(breach?.exitCode, 1)
        expectContains(Verify.text(broken), "double-entry  USD: debits 5, credits 4\n… and 2 more\n")
        expectContains(Verify.text(broken), "USD       5       4        0               0\n")
    }

    @Test(arguments: [
        ("01", "01"), ("0135", "01\"5\""), ("0161622f", "01\"ab/\""), ("016100", "016100"), ("106162", "106162"),
        ("ff", "ff"), ("", ""),
    ])
    func printableKeysAreShownAsText(hexadecimal: String, text: String) {
        expectEqual(KeyText.of(hexadecimal: hexadecimal), text)
    }

    @Test(arguments: [
        ["status", "--endpoint", ""], ["status", "--endpoint", "127.0.0.1:7001"], ["status", "--output", "xml"],
        ["kv", "get"], ["kv", "put", "a"], ["kv", "put", "a", "b", "--if-absent", "--if-version", "1"],
        ["kv", "put", "a", "b", "--if-version", "one"], ["kv", "scan", "--limit", "0"], ["node", "drain", "two"],
        ["leader", "transfer"], ["partition", "show"], ["partition", "show", "one"], ["nothing"],
        ["status", "--timeout", "0"], ["user", "list", "--limit", "0"],
        ["user", "show"], ["user", "role"], ["user", "sign-out"], ["user", "create-admin", "a"],
    ])
    func usageErrorsAreReported(arguments: [String]) {
        let error = expectThrows((any Error).self) { try Galactl.parseAsRoot(arguments) }
        if let error { expectEqual(Galactl.exitCode(for: error), .validationFailure) }
    }

    @Test func verifyHasALongerTimeout() throws {
        for timeout in ["0", "3601"] {
            expectThrows((any Error).self) { try ConnectionOptions.parse(["--timeout", timeout]) }
        }
        try expectEqual(ConnectionOptions.parse(["--timeout", "3600"]).timeout, 3_600)
        try expectNil(ConnectionOptions.parse([]).timeout)
        expectEqual(ConnectionOptions.defaultTimeout, 10)
    }

    @Test func endpointsAreTriedInOrder() throws {
        let options = try ConnectionOptions.parse(["--endpoint", "http://b:1/,https://a:2"])
        try expectEqual(options.endpoints(), ["http://b:1", "https://a:2"])
        let usual = try ConnectionOptions.parse([]).endpoints(nil)
        expectEqual(usual.map { String($0.suffix(4)) }, ["7001", "7002", "7003"])
    }

    @Test func aProblemIsReportedWithItsDetail() {
        let body =
            #"{"type": "urn:gala:problem:username-taken", "code": "username-taken", "title": "The user name is taken.", "detail": "Somebody has it."}"#
        let response = ClusterConnection.Response(endpoint: "a", status: 409, headers: [:], body: Array(body.utf8))
        expectEqual(
            ClusterConnection.problem(response),
            "username-taken: The user name is taken. Somebody has it."
        )
    }

    @Test func deniedClusterAccessIsReported() {
        let body =
            #"{"type": "urn:gala:problem:unauthenticated", "code": "unauthenticated", "title": "A token is needed."}"#
        let response = ClusterConnection.Response(endpoint: "a", status: 401, headers: [:], body: Array(body.utf8))
        let failure = expectThrows(Failure.self) { try ClusterView(response) }
        expectEqual(failure?.description, "a: unauthenticated: A token is needed.")
    }

    @Test func failuresHaveTheirExitCodes() {
        expectEqual(Failure.failed("").exitCode, 1)
        expectEqual(Failure.usage("").exitCode, 2)
        expectEqual(Failure.unreachable("").exitCode, 3)
    }

    /// A missing verdict does not mean that the ledger is unbalanced.
    @Test func aMissingVerdictIsNotAViolation() async throws {
        let silent = try SilentNode()
        defer { silent.end() }
        for endpoint in ["http://127.0.0.1:1", "http://127.0.0.1:\(silent.port)"] {
            let verify = try Verify.parse(["--endpoint", endpoint, "--timeout", "1", "--token", "t"])
            let failure = await expectThrows(Failure.self) { try await verify.run() }
            expectEqual(failure?.exitCode, 3, "\(endpoint)")
        }
        // A write without a response may have taken effect, so the command fails.
        let put = try KeyValuePut.parse([
            "a", "b", "--endpoint", "http://127.0.0.1:\(silent.port)", "--timeout", "1", "--token", "t",
        ])
        let failure = await expectThrows(Failure.self) { try await put.run() }
        expectEqual(failure?.exitCode, 1)
    }

    @Test func anUnreachableNodeIsSkipped() async throws {
        // Port 1 is never listened to on the loopback interface.
        let connection = ClusterConnection(
            endpoints: ["http://127.0.0.1:1", "http://127.0.0.1:1"],
            token: nil,
            timeoutSeconds: 2
        )
        let failure = await expectThrows(Failure.self) { try await connection.request(.PUT, "/v1/kv/a", body: [1]) }
        expectEqual(failure?.exitCode, 3)
        await connection.close()
    }
}
