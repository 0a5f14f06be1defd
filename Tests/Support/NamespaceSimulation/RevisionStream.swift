import KVService
import KVStore
import Simulation
import Synchronization  // impure: locks only

/// One stream with several watches, each of which keeps a copy of its keys, and sends its events slowly. When progress is
/// reported, every copy must equal the reported revision.
final class RevisionStream: Sendable {
    private static let selections = ["", "a/", "b/1"].map { KeySelection(prefix: Array($0.utf8)) }

    private let clients: RevisionClients
    private let view: NamespaceView
    private let host: SimulatedNode
    private let group = WatchGroup()
    /// For each selection; nil unless its watch is open. Never iterated by key.
    private let copies = Mutex<[[[UInt8]: KeyRecord]?]>([nil, nil, nil])

    init(_ clients: RevisionClients, _ view: NamespaceView, _ host: SimulatedNode) {
        self.clients = clients
        self.view = view
        self.host = host
    }

    func run() async throws {
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            let present = try await clients.present(of: view)
            for index in Self.selections.indices { tasks.addTask { try await self.follow(index, present) } }
            for _ in 0..<4 {
                try await pause(upTo: 100)
                try await checkProgress()
            }
            tasks.cancelAll()
        }
    }

    private func follow(_ index: Int, _ present: Present) async throws {
        try await pause(upTo: 100)
        let selection = Self.selections[index]
        let past = clients.pastRevision(upTo: present)
        let listed = clients.connection.percent(50) ? past : Timestamp(past.rawValue - 1)
        let records = try await clients.records(of: view, at: listed, present)
        var copy = Self.copy(of: records, in: selection)
        var watch = try await view.watch(selection, from: Timestamp(listed.rawValue + 1), present, in: group)
        defer {
            copies.withLock { $0[index] = nil }
            watch.leaveGroup()
        }
        copies.withLock { [copy] in $0[index] = copy }
        while !Task.isCancelled {
            let commits = try await watch.nextEnvelopes(wait: .seconds(30)).commits
            let previous = try await view.previousRecords(of: commits[...]) { _ in }
            for (number, commit) in commits.enumerated() {
                try await pause(upTo: 40)
                if clients.connection.keepsHistory, previous[number] != commit.events.map({ copy[$0.key] }) {
                    clients.connection.cluster.fail("the events at \(commit.timestamp) have wrong previous records")
                }
                for event in commit.events {
                    copy[event.key] = try event.entry.map { try KeyRecord(key: event.key, $0) }
                }
                copies.withLock { [copy] in $0[index] = copy }
            }
        }
    }

    private func checkProgress() async throws {
        let before = clients.latest
        var reported = Timestamp.zero
        var seen: [[[UInt8]: KeyRecord]?] = []
        try await group.reportProgress(of: view) { revision in
            try await pause(upTo: 40)
            reported = revision
            seen = copies.withLock { $0 }
        }
        clients.note(reported, after: before)
        let records = try await clients.records(of: view, at: reported, clients.present(of: view))
        for case (let selection, let copy?) in zip(Self.selections, seen) {
            clients.connection.cluster.count("progress reports")
            guard copy != Self.copy(of: records, in: selection) else { continue }
            clients.connection.cluster.fail("progress was reported at \(reported), but a watch is at another revision")
        }
    }

    private static func copy(of records: [KeyRecord], in selection: KeySelection) -> [[UInt8]: KeyRecord] {
        Dictionary(uniqueKeysWithValues: records.filter { selection.contains($0.key) }.map { ($0.key, $0) })
    }

    private func pause(upTo milliseconds: Int) async throws {
        try await host.sleep(.milliseconds(clients.connection.draw(milliseconds)))
    }
}
