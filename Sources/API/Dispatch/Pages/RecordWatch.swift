import APIPageFramework
import APIRequestHandling
import KVStore

/// Keeps a page in step with the record that it shows.
///
/// A page names the state in which it was rendered in its feed's URL. Once the record is in another state, the feed
/// makes the browser load the page again. So the server renders every form, and a change between rendering and
/// connecting is not missed.
struct RecordWatch: Sendable {
    struct Reading: Sendable {
        let state: String
        /// Whether the page awaits a change outside the watched ranges.
        var needsPolling = false
        /// Renders the elements with `data-live`, which change without a reload.
        let fragments: @Sendable () -> [(name: String, markup: String)]
    }

    private static let pollingInterval = Duration.seconds(3)

    let database: Database
    let range: KeyRange
    /// The other records that the page shows.
    var otherRanges: [KeyRange] = []
    /// The page's path.
    let page: String
    /// How often the fragments are rendered again while the record stays the same.
    var interval = Duration.seconds(20)
    let read: @Sendable () async throws -> Reading

    static func url(of page: String, in state: String) -> String { "\(page)/feed?seen=\(URLText.encoded(state))" }

    func feed(_ call: PageCall) -> Feed {
        let seen = call.query["seen"]
        return Feed { client in
            var cursor = try await database.snapshot().timestamp
            var reading = try await read()
            var sent: [String: String] = [:]
            while reading.state == seen {
                for (name, markup) in reading.fragments() where sent.updateValue(markup, forKey: name) != markup {
                    try client.send(markup, as: .text, id: "0", event: name)
                }
                try await client.pace()
                let wait = reading.needsPolling ? Self.pollingInterval : interval
                let changes = try await database.changes(in: [range] + otherRanges, after: cursor, wait: wait)
                // Cancellation ends the wait without an error.
                try Task.checkCancellation()
                cursor = changes.next
                if reading.needsPolling || !changes.entries.isEmpty { reading = try await read() }
            }
            try client.reload(page)
        }
    }
}

extension FeedClient {
    func reload(_ page: String) throws { try send(page, as: .text, id: "0", event: "go") }
}
