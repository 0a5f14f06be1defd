package import DomainAccounts
import DomainCore
package import KVStore

/// Long polls for the new messages and other changes of a case.
extension SupportCases {
    /// Messages with the timestamps of their commits, and the timestamp up to which there are no others.
    package struct News: Sendable {
        package var messages: [(at: Timestamp, message: SupportMessage)] = []
        package var next: Timestamp
    }

    /// Returns the messages committed after `cursor` to a case and to the cases that it was merged into. Waits if there
    /// are none. For a requester, an internal message does not even end the wait.
    ///
    /// - Throws: `not-found` once the caller may no longer read the case, `snapshotTooOld`, or another store error.
    package func news(
        of id: SupportCaseID,
        for actor: Actor,
        after cursor: Timestamp,
        wait: Duration
    ) async throws -> News {
        let reader = try await read(id, for: actor)
        var chain = [reader.record]
        if let target = reader.record.mergedInto { chain += try await reader.snapshot.mergeChain(from: target) }
        let last = SupportKeys.supportCase(chain.last?.id ?? id)
        let keys = chain.flatMap { reader.messageLists(of: $0.id) } + [last]
        let changes = try await services.database.changes(in: keys.map(\.range), after: cursor, limit: 100, wait: wait)
        var news = News(next: changes.next)
        for change in changes.entries {
            guard let entry = change.entry, change.timestamp <= news.next else { continue }
            if change.key != last.bytes {
                news.messages.append((change.timestamp, try Stored<SupportMessage>(entry, at: change.key).record))
            } else if try Stored<SupportCase>(entry, at: change.key).record.mergedInto != nil {
                // Later messages are in a case that this read did not cover.
                news.next = change.timestamp
            }
        }
        // The caller's role may have changed during the wait.
        if !news.messages.isEmpty, try await read(id, for: actor).role == .requester {
            news.messages.removeAll(where: \.message.isInternal)
            news.messages = news.messages.map { ($0.at, $0.message.visible(to: .requester)) }
        }
        return news
    }

    /// Returns once anything has changed that the reader may see, or after `wait`.
    package func waitForChange(after reader: SupportCaseReader, wait: Duration) async throws {
        let id = reader.record.id
        let key = reader.role == .agent ? SupportKeys.thread(of: id) : SupportKeys.supportCase(id)
        _ = try await services.database.changes(in: key.range, after: reader.snapshot.timestamp, limit: 1, wait: wait)
    }
}
