import KVService
import KVStore
import NIOCore

/// The keys of a large response that are read only as the client takes them.
///
/// A message begins with its length, so they were measured before, in the same snapshot. Its fields may come in any
/// order, so they follow all others.
struct RangeRemainder: Sendable {
    private let content: RecordSource.Content
    private let unread: RangeResult.Unread
    private let view: NamespaceView
    private let snapshot: Snapshot
    /// That of the first keys. It covers each later page, so a response that has begun does not queue for it again.
    private let credit: [Share]

    init(
        _ request: RangeRequest,
        _ unread: RangeResult.Unread,
        in view: NamespaceView,
        at snapshot: Snapshot,
        credit: [Share]
    ) {
        self.credit = credit
        content = request.content
        self.unread = unread
        self.view = view
        self.snapshot = snapshot
    }

    var sizeBytes: Int { unread.sizeBytes }

    func send(_ send: (ByteBuffer) async throws -> Void) async throws {
        defer { withExtendedLifetime(credit) {} }
        var left = unread
        while left.keys > 0 {
            let (page, memory) = try await retryingDuringOutage {
                try await view.continueReading(snapshot) { source in
                    let page = try await source.page(left.selection, content, limit: left.keys)
                    return (page, try view.shares.reserve(bytes: 2 * Holding.size(of: page.records)))
                }
            }
            let part = Answer().with(2, "kvs", records: page.records)
            left.keys -= page.records.count
            left.sizeBytes -= part.sizeBytes
            guard left.keys == 0 ? left.sizeBytes == 0 : left.sizeBytes > 0 && page.rest != nil else {
                throw EtcdError(.unavailable, "gala: the revision was lost while it was being sent")
            }
            left.selection = page.rest ?? left.selection
            var bytes = ByteBufferAllocator().buffer(capacity: part.sizeBytes)
            part.write(to: &bytes)
            if !page.records.isEmpty { try await send(bytes) }
            withExtendedLifetime(memory) {}
        }
    }
}
