package import KVService
package import KVStore

/// How ``NamespaceClients`` reach one namespace of a simulated or a real cluster.
///
/// Each request goes to any node, once. It throws `ServiceError` for a rejection, with `cursorExpired` for any history
/// that is gone, and ``Unavailable`` if it should be repeated.
package protocol NamespaceConnection: Sendable {
    /// True time, which no clock fault affects.
    var elapsed: Duration { get }
    var isFaultPhase: Bool { get }
    /// Whether the cluster retains all versions for the whole run.
    var keepsHistory: Bool { get }

    /// Returns a random number in `0..<bound`.
    func draw(_ bound: Int) -> Int
    func sleep(_ duration: Duration) async throws

    func execute(_ request: TransactionRequest) async throws -> CommitResponse
    func list(_ request: ListRequest) async throws -> ListedPage
    func watch(_ keys: KeySelection, after cursor: WatchCursor, wait: Duration) async throws -> WatchedPage
    func grantLease(ttlSeconds: Int64) async throws -> LeaseID
    func renewLease(_ id: LeaseID) async throws
    func revokeLease(_ id: LeaseID) async throws
    /// Returns the fencing token.
    func lock(_ name: [UInt8], lease: LeaseID, wait: Duration) async throws -> Timestamp
    func unlock(_ name: [UInt8], token: Timestamp) async throws
}

/// A request got no final response. It may have taken effect.
package struct Unavailable: Error {
    package init() {}
}

package struct CommitResponse: Sendable {
    let timestamp: Timestamp
    /// Nil if they are no longer available.
    let reads: [StoredEntry?]?
    let ranges: [[EntryPage.Entry]]

    package init(timestamp: Timestamp, reads: [StoredEntry?]?, ranges: [[EntryPage.Entry]]) {
        self.timestamp = timestamp
        self.reads = reads
        self.ranges = ranges
    }
}

package struct ListRequest: Sendable {
    package let keys: KeySelection
    package var at: Timestamp?
    package var cursor: [UInt8]?
    package var isReversed = false
    package var limit = 1_000
}

package struct ListedPage: Sendable {
    var items: [EntryPage.Entry]
    var next: [UInt8]?
    let watchCursor: WatchCursor

    package init(items: [EntryPage.Entry], next: [UInt8]?, watchCursor: WatchCursor) {
        self.items = items
        self.next = next
        self.watchCursor = watchCursor
    }

    var at: Timestamp { watchCursor.timestamp }
}

package struct WatchedPage: Sendable {
    /// The events of each transaction.
    let commits: [[Changes.Change]]
    let next: WatchCursor

    package init(commits: [[Changes.Change]], next: WatchCursor) {
        self.commits = commits
        self.next = next
    }
}

extension NamespaceConnection {
    func percent(_ share: Int) -> Bool { draw(100) < share }

    func pick<Element>(_ elements: [Element]) -> Element { elements[draw(elements.count)] }

    func pause(upTo milliseconds: Int) async throws { try await sleep(.milliseconds(draw(milliseconds + 1))) }

    /// Repeats a request until its response is final.
    func persist<Response>(_ request: () async throws -> Response) async throws -> Response {
        while true {
            do { return try await request() } catch is Unavailable { try await pause(upTo: 200) }
        }
    }
}

extension KeySelection {
    func contains(_ key: [UInt8]) -> Bool {
        key.starts(with: prefix ?? []) && !key.lexicographicallyPrecedes(start ?? [])
            && end.map(key.lexicographicallyPrecedes) ?? true
    }
}

func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }
