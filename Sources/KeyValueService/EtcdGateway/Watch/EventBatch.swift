import KVService
import KVStore

/// The events of consecutive commits, and the memory to send them.
struct EventBatch {
    private enum Kind: String, Enumeration {
        case put = "PUT"
        case delete = "DELETE"
    }

    /// Of the new keys and values, unless one commit has more. Each watcher has a copy of its own.
    private static let maxBytes = 256 << 10
    private static let fragmentBytes = 1 << 20

    private var commits: [(revision: Timestamp, events: [Answer])] = []
    private var memory: [Share] = []
    private let allowsFragments: Bool
    /// Including those without an event that passes the filters.
    let commitCount: Int

    /// Takes at least one commit.
    init(beginning all: ArraySlice<WatchPage.Commit>, _ request: WatchRequest, in view: NamespaceView) async throws {
        var bytes = 0
        let first = all.prefix { commit in
            guard bytes < Self.maxBytes else { return false }
            for event in commit.events { bytes += 128 + event.key.count + (event.entry?.storedBytes ?? 0) }
            return true
        }
        // The records, and their encoding.
        var memory = [try view.shares.reserve(bytes: 2 * bytes)]
        var previous: [[KeyRecord?]]?
        if request.returnsPrevious, let timestamp = first.first?.timestamp {
            // A commit with large previous values is alone in its batch.
            previous = try await view.previousRecords(of: first) {
                memory.append(try view.shares.reserve(bytes: 2 * $0, forCommitAt: timestamp))
            }
        }
        self.memory = memory
        allowsFragments = request.allowsFragments
        commitCount = previous?.count ?? first.count
        for (index, commit) in first.prefix(commitCount).enumerated() {
            var events: [Answer] = []
            for (position, change) in commit.events.enumerated() {
                if request.filters.contains(change.entry == nil ? .noDeletions : .noPuts) { continue }
                events.append(try Self.event(change).with(3, "prev_kv", record: previous?[index][position]))
            }
            if !events.isEmpty { commits.append((commit.timestamp, events)) }
        }
    }

    /// A client resumes after the revision of its last event, so a message never ends within a commit.
    ///
    /// - Parameter limit: A message ends with the commit that reaches it.
    func messages(ofBytes limit: Int, _ header: (Timestamp) -> Answer) -> [Answer] {
        var messages = [Answer]()
        var events = [Answer]()
        var bytes = 0
        for commit in commits {
            for event in commit.events {
                if allowsFragments, bytes > 0, bytes + event.sizeBytes > Self.fragmentBytes {
                    let fragment = header(commit.revision).with(7, "fragment", flag: true)
                    messages.append(fragment.with(11, "events", messages: events))
                    events = []
                    bytes = 0
                }
                events.append(event)
                bytes += event.sizeBytes
            }
            if bytes >= limit || commit.revision == commits.last?.revision {
                messages.append(header(commit.revision).with(11, "events", messages: events))
                events = []
                bytes = 0
            }
        }
        return messages
    }

    private static func event(_ change: Changes.Change) throws -> Answer {
        if let entry = change.entry { return Answer().with(2, "kv", record: try KeyRecord(key: change.key, entry)) }
        let deleted = Answer().with(1, "key", bytes: change.key)
            .with(3, "mod_revision", integer: change.timestamp.rawValue)
        return Answer().with(1, "type", choice: Kind.delete).with(2, "kv", message: deleted)
    }
}
