import Domain
import KVStore
import TestAssertions
import Testing

@Suite struct ProfileObserverTests {
    private enum Recorder: ProfileObserver {
        static let tables: [any DeclaredTables] = []

        static let key = DomainKey(.settings, in: Bucket(0)).appending("observed").bytes

        static func register(in registry: inout ServiceRegistry) {}

        static func profileChanged(from old: User, to new: User, in txn: Transaction) async throws {
            try await expectEqual(txn.user(new.id), new)
            let line = "\(old.profile.name) is \(new.profile.name) at \(new.profile.email)\n"
            txn.put(try await (txn.bytes(key) ?? []) + line.utf8, at: key)
        }
    }

    @Test func observersSeeNewNamesAndAddressesAndUndoneChanges() async throws {
        let fixture = TestDomain()
        let database = fixture.services.database
        let accounts = Accounts(fixture.services, secrets: fixture.secrets, capabilities: [Recorder.self])
        var user = try await fixture.user("ada")
        let id = user.record.id
        user = try await accounts.update(id, ifVersion: user.version) { $0.location = "Leeds" }
        user = try await accounts.update(id, ifVersion: user.version) { $0.name = "Ada" }
        user = try await accounts.update(id, ifVersion: user.version) { $0.email = "new@example.org" }
        let change = try require(try await FormerAddresses.read(of: id, database.snapshot()).entries.first)
        _ = try await accounts.undoAddressChange(change.id, of: id)

        let log = try await database.transact { try await $0.bytes(Recorder.key) ?? [] }.value
        let lines = String(decoding: log, as: UTF8.self).split(separator: "\n")
        expectEqual(
            lines,
            [
                "ada is Ada at ada@example.org", "Ada is Ada at new@example.org", "Ada is Ada at ada@example.org",
            ]
        )
    }
}
