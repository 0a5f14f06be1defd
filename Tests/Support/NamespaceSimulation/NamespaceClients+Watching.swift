import KVService
import KVStore
import Synchronization  // impure: locks only

/// Watches and listings.
extension NamespaceClients {
    /// Follows some keys from a listing, and lists them again whenever the history is gone. The first watcher is prompt and
    /// follows all keys, so that the end of a lease is seen at once.
    func watch(as index: Int) async throws {
        let keys = index == 0 ? KeySelection() : drawSelection()
        let pause = index == 0 ? 0 : connection.pick([0, 100, 1_500, 6_000])
        while true {
            let listing = try await observe(keys)
            let start = observation(of: keys, listing)
            var stream = NamespaceHistory.Stream(start: start, through: listing.at)
            defer { history.withLock { $0.streams.append(stream) } }
            var cursor = listing.watchCursor
            do {
                while cursor.timestamp < end.withLock({ $0 }) ?? .max {
                    let wait = Duration.seconds(index == 0 || !connection.isFaultPhase ? 1 : connection.draw(3))
                    let page = try await connection.persist {
                        try await connection.watch(keys, after: cursor, wait: wait)
                    }
                    append(page, to: &stream)
                    cursor = page.next
                    if connection.isFaultPhase {
                        try await connection.pause(upTo: wait == .zero ? max(100, pause) : pause)
                    }
                }
                return
            } catch let error as ServiceError where error.code == .cursorExpired && !connection.keepsHistory {
                count("cursors expired")
            }
        }
    }

    private func drawSelection() -> KeySelection {
        switch connection.draw(4) {
        case 0: KeySelection()
        case 1: KeySelection(key: connection.pick(Self.shared + Self.counters))
        case 2:
            KeySelection(
                start: connection.pick(Self.shared),
                end: Array(connection.pick(["c/2", "e/2", "m/130"]).utf8)
            )
        default: KeySelection(prefix: Array(connection.pick(["a/", "b/", "c/", "e/", "m/"]).utf8))
        }
    }

    private func append(_ page: WatchedPage, to stream: inout NamespaceHistory.Stream) {
        let now = connection.elapsed
        for events in page.commits {
            let isByKey = zip(events, events.dropFirst()).allSatisfy { $0.key.lexicographicallyPrecedes($1.key) }
            guard let timestamp = events.first?.timestamp, timestamp > stream.through, isByKey else {
                return fail("a watch repeats, splits or reorders a commit after \(stream.through)")
            }
            stream.commits.append((events, now))
            stream.through = timestamp
        }
        if page.next.timestamp < stream.through { fail("a watch's cursor goes back from \(stream.through)") }
        stream.through = page.next.timestamp
        count("events", by: page.commits.reduce(0) { $0 + $1.count })
    }

    /// Lists keys in both directions, in pages of different sizes.
    func compareListings() async throws {
        while connection.isFaultPhase {
            try await connection.pause(upTo: 1_500)
            let keys = drawSelection()
            let forward = try await observe(keys)
            let limit = forward.items.count / 6 + 1 + connection.draw(3)
            guard let reverse = try await list(ListRequest(keys: keys, at: forward.at, isReversed: true, limit: limit))
            else { continue }
            if reverse.items != forward.items.reversed() { fail("the reverse listing at \(forward.at) differs") }
            count("reverse listings")
        }
    }

    /// Lists the present, and records it.
    func observe(_ keys: KeySelection) async throws -> ListedPage {
        while true {
            guard let listing = try await list(ListRequest(keys: keys, limit: connection.pick([60, 1_000]))) else {
                continue
            }
            let observation = observation(of: keys, listing)
            history.withLock { history in
                history.observations.append(observation)
                history.latest = max(history.latest, listing.at)
            }
            return listing
        }
    }

    private func observation(of keys: KeySelection, _ listing: ListedPage) -> NamespaceHistory.Observation {
        .init(source: "a listing", keys: keys, at: listing.at, items: listing.items, receivedAt: connection.elapsed)
    }

    /// Returns all pages as one, or nil if their history is gone before the last.
    private func list(_ first: ListRequest) async throws -> ListedPage? {
        var request = first
        var items: [EntryPage.Entry] = []
        do {
            while true {
                let page = try await connection.persist { try await connection.list(request) }
                items += page.items
                guard page.next != nil else {
                    return ListedPage(items: items, next: nil, watchCursor: page.watchCursor)
                }
                request.at = page.at
                request.cursor = page.next
            }
        } catch let error as ServiceError where error.code == .cursorExpired && !connection.keepsHistory {
            return nil
        }
    }
}
