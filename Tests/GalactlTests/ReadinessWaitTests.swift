import Synchronization
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite(.timeLimit(.minutes(1))) struct ReadinessWaitTests {
    private static let restoring = "[-] restore: run galactl backup restore\n"
    private static let leaderless = "[-] partition-1-leader: none known\n"

    /// Waits for a node that fails these checks in turn, and is ready afterwards.
    ///
    /// - Parameter stopsAtFirstReport: Whether the node disappears as soon as progress is shown.
    private func wait(
        through failures: [String],
        stopsAtFirstReport: Bool = false,
        stallTimeout: Duration = .seconds(50)
    ) async throws -> [String] {
        let remaining = Mutex(failures[...])
        let node = try ScriptedNode(mediaType: "text/plain") { _ in
            remaining.withLock { $0.popFirst() }.map { (503, $0 + "not ready\n") } ?? (200, "ready\n")
        }
        defer { if !stopsAtFirstReport { node.end() } }
        let cluster = ClusterConnection(endpoints: [node.endpoint], token: "t", timeoutSeconds: 5)
        var said: [String] = []
        let wait = ReadinessWait(
            cluster: cluster,
            pollInterval: .milliseconds(1),
            reportInterval: .zero,
            gracePeriod: .zero,
            outageTimeout: stopsAtFirstReport ? .zero : .seconds(50),
            stallTimeout: stallTimeout
        ) { line in
            said.append(line)
            if stopsAtFirstReport { node.end() }
        }
        do { try await wait.run() } catch {
            await cluster.close()
            throw error
        }
        await cluster.close()
        return said + ["\(node.received.count) polls"]
    }

    @Test func itOutlastsAMigrationAndShowsEachNewReport() async throws {
        let progress = "[+] store\n[-] migrating: 3 of 25\n"
        let failure = "[-] migrating: unpaid-orders fails\n"
        try await expectEqual(
            wait(through: [Self.restoring, progress, progress, Self.leaderless, failure]),
            ["The cluster is migrating: 3 of 25", "The cluster is migrating: unpaid-orders fails", "6 polls"]
        )
    }

    @Test func anotherFailedCheckDoesNotHoldItUp() async throws {
        try await expectEqual(wait(through: [Self.leaderless, Self.leaderless]), ["1 polls"])
    }

    @Test func itFailsIfAMigrationStalls() async throws {
        let error = "[-] migrating: unpaid-orders fails\n"
        let failure = await expectThrows(Failure.self) { try await wait(through: [error, error], stallTimeout: .zero) }
        expectEqual(failure?.description.contains("does not advance (migrating: unpaid-orders fails)"), true)
    }

    @Test func itFailsIfTheNodesDisappearDuringAMigration() async throws {
        let failure = await expectThrows(Failure.self) {
            try await wait(through: ["[-] migrating: 3 of 25\n"], stopsAtFirstReport: true)
        }
        expectEqual(failure?.description.contains("repeat this command"), true)
    }
}
