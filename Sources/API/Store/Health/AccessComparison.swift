package import APIRequestHandling
package import APISharedServices
import KVStore
import ServiceLifecycle

/// Finds nodes that differ in who can log in. Each node stores its ``AccessSettings`` when they change, and compares
/// its own with those of the other running nodes. A difference is a warning of `galactl doctor`; nothing is refused or
/// synchronized.
///
/// A node with an old copy of the files accepts what the others have revoked. The nodes compare by themselves, because
/// nobody may run `doctor`, and the node that differs may refuse its token. They do not adopt the majority's files,
/// because the majority is outdated during a rotation, and the secrets would have to be in the store. The check shows
/// which nodes agree, and no digest. Nothing is compared without a majority, and equal passwords with different salts
/// count as different.
package struct AccessComparison: Service {
    private let database: Database
    private let inspector: any ClusterInspector
    private let current: @Sendable () -> AccessSettings

    init(_ database: Database, _ inspector: any ClusterInspector, current: @escaping @Sendable () -> AccessSettings) {
        self.database = database
        self.inspector = inspector
        self.current = current
    }

    package init(_ platform: any CorePlatform, _ sessions: Sessions, _ inspector: any ClusterInspector) {
        self.init(platform.services.database, inspector) {
            AccessSettings(sessions.operators, sessions.tokens)
        }
    }

    // MARK: Publishing

    /// Keeps this node's record current. It uses the store only after a start or a change.
    package func run() async {
        await cancelWhenGracefulShutdown {
            var published: AccessSettings?
            repeat {
                if current() != published {
                    published = try? await publish(as: inspector.report().answeredBy)
                }
            } while (try? await Task.sleep(for: .seconds(1))) != nil
        }
    }

    @discardableResult func publish(as node: UInt64) async throws -> AccessSettings {
        let settings = current()
        let key = AccessSettings.key(ofNode: node)
        _ = try await database.transact { txn in
            let stored = try await txn.record(AccessSettings.self, at: key)?.record
            // Nodes of the previous release still compare the fields that this node wrote before its upgrade.
            var record = settings
            record.unknownFields = stored?.unknownFields ?? UnknownFields()
            guard record != stored else { return }
            // Passwords are also changed while the disks are full.
            txn.allowDiskReserve()
            txn.put(record, at: key)
        }
        return settings
    }

    // MARK: Comparing

    /// Returns nothing if no other node has a record, or the store cannot be read.
    func checks() async -> [SetupCheck] {
        let report = await inspector.report()
        return (try? await checks(on: report.answeredBy, among: report.nodes)) ?? []
    }

    func checks(on own: UInt64, among nodes: [ClusterReport.Node]) async throws -> [SetupCheck] {
        // The files of a stopped node may have changed since it wrote its record.
        let others = nodes.filter { $0.id != own && [.up, .draining, .leaving].contains($0.state) }
        if others.isEmpty { return [] }
        let snapshot = try await database.snapshot()
        var settings = [own: current()]
        for node in others.map(\.id) {
            settings[node] = try await snapshot.record(AccessSettings.self, at: AccessSettings.key(ofNode: node))?
                .record
        }
        guard settings.count > 1 else { return [] }
        let differences = Self.differences(in: settings)
        let check = SetupCheck(
            "access-settings",
            differences.isEmpty,
            ok: "\(Self.list(settings.keys.sorted())) have the same accounts and token keys",
            warning: differences.joined(separator: "; ")
        )
        return [check]
    }

    /// The text is the same on every node. It does not say which side is right, because the majority may be outdated.
    private static func differences(in settings: [UInt64: AccessSettings]) -> [String] {
        func difference(_ subject: String, _ value: (AccessSettings) -> some Hashable, _ remedy: String) -> String? {
            let groups = Dictionary(grouping: settings) { value($0.value) }.values.map { $0.map(\.key).sorted() }
            guard groups.count > 1 else { return nil }
            let sides = groups.sorted { $0[0] < $1[0] }.map(list).joined(separator: " and ")
            return "\(subject) between \(sides): \(remedy)"
        }
        return [
            difference(
                "the operators' accounts differ",
                \.accounts,
                "copy the current accounts.json to every node, or an old password or token may still work"
            ),
            difference(
                "the token keys differ",
                \.tokenKeys,
                "copy the current token-keys.json to every node, and restart those that change, one at a time"
            ),
        ].compactMap(\.self)
    }

    private static func list(_ nodes: [UInt64]) -> String {
        (nodes.count == 1 ? "node " : "nodes ") + nodes.map { "\($0)" }.joined(separator: ", ")
    }
}
