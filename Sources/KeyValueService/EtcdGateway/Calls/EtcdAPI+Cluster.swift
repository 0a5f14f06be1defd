import KVService
import KVStore

extension EtcdAPI {
    private enum AlarmAction: String, Enumeration {
        case list = "GET"
        case activate = "ACTIVATE"
        case deactivate = "DEACTIVATE"
    }

    private enum Alarm: String, Enumeration {
        case all = "NONE"
        case noSpace = "NOSPACE"
        case corrupt = "CORRUPT"
    }

    /// The release of etcd whose behaviour is followed. Kubernetes decides by it whether it can trust progress responses.
    private static let version = "3.5.24"

    static let versions = Answer().with(1, "etcdserver", text: version).with(2, "etcdcluster", text: "3.5.0")

    /// Needs no login, because Patroni asks for the members before it logs in, and does not start without them.
    ///
    /// Gala's nodes do not speak etcd's protocol with each other, so they have no `peerURLs`.
    func members(_ body: Body) throws -> Answer {
        _ = try body.read { try $0.flag(1, "linearizable") }
        let members = options.urls.sorted { $0.key < $1.key }.map { node, url in
            Answer().with(1, "ID", integer: node).with(2, "name", text: "\(options.cluster)-\(node)")
                .with(3, "peerURLs", urls: []).with(4, "clientURLs", urls: [url])
        }
        return header(.zero).with(2, "members", messages: members)
    }

    /// Each partition has its own leader. Tools expect all members to name the same one, so they name the first.
    func status(_ call: Call, _ body: Body) async throws -> Answer {
        try body.read { _ in }
        let view = try await open(call, for: []).view
        let revision = try await view.present().revision
        let usage = view.namespace.usage
        // etcdctl divides by it.
        let size = max(1, usage.bytes)
        return header(revision).with(2, "version", text: Self.version).with(3, "dbSize", integer: size)
            .with(4, "leader", integer: options.urls.keys.min() ?? options.node)
            .with(5, "raftIndex", integer: revision.rawValue).with(6, "raftTerm", integer: 1)
            .with(7, "raftAppliedIndex", integer: revision.rawValue).with(9, "dbSizeInUse", integer: size)
    }

    /// The only alarm says that the namespace's quota or the disks refuse new data. It ends by itself.
    func alarms(_ call: Call, _ body: Body) async throws -> Answer {
        let (action, _, kind): (AlarmAction, Int64, Alarm) = try body.read {
            (try $0.choice(1, "action"), try $0.integer(2, "memberID"), try $0.choice(3, "alarm"))
        }
        guard action == .list else { throw EtcdError.unimplemented("raising or ending an alarm") }
        let view = try await open(call, for: []).view
        let alarm = Answer().with(1, "memberID", integer: options.node).with(2, "alarm", choice: Alarm.noSpace)
        return header(try await view.present().revision)
            .with(2, "alarms", messages: view.lacksSpace && kind != .corrupt ? [alarm] : [])
    }
}
