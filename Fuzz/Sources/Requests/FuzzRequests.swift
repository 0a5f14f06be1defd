import FuzzSupport
import Raft

@testable import KVStore

/// What nodes that run transactions and leaders of partitions ask and answer each other. The same bytes are read as a
/// request and as an answer; what is read is written and read again.
@main
struct FuzzRequests: FuzzTarget {
    private static let id = TransactionID(5)
    private static let draft = TransactionDraft(
        start: Timestamp(5),
        reads: [[1]],
        ranges: [KeyRange([2], [3])],
        checks: [.init(key: [4], .isAbsent)],
        changes: [.init(key: [5], .put([6])), .init(key: [7], .add(.init(-1, floor: -5, ceiling: 5)))]
    )
    private static let namespace = [KeySpace.namespaces] + [UInt8](repeating: 1, count: 8)
    private static let age = TransactionAge(milliseconds: 1, tieBreak: 2)

    static func seeds() throws -> [[UInt8]] {
        try requests.map { try $0.encoded() } + responses.map(\.encoded)
    }

    /// A request of each kind.
    private static var requests: [PartitionRequest] {
        let once = OneRoundRequest(
            id: id,
            age: age,
            mintedAt: LogIndex(3),
            epoch: 1,
            deadline: Timestamp(99),
            draft: draft
        )
        let prepare = TransactionPrepare(
            epoch: 0,
            id: id,
            age: age,
            step: 0,
            primary: [5],
            floor: Timestamp(7),
            expires: Timestamp(20),
            deadline: Timestamp(99),
            draft: draft
        )
        let commit = TransactionCommit(
            epoch: 0,
            id: id,
            primary: [5],
            timestamp: Timestamp(9),
            participants: [[200]]
        )
        let changes = ChangesRequest(
            range: KeyRange([1], [9]),
            after: Timestamp(7),
            through: Timestamp(9),
            limit: ScanLimit(entries: 10, bytes: 1_000),
            from: .init(timestamp: Timestamp(8), key: [2])
        )
        var history = changes
        var reversed = ScanLimit(entries: 10, bytes: 1_000)
        history.includesEveryWrite = true
        reversed.isReversed = true
        var bounds = history
        bounds.findsBounds = true
        var sizes = history
        sizes.includesEveryWrite = false
        sizes.sizeBoundaries = [Timestamp(3), Timestamp(5)]
        var puts = TransactionDraft(changes: [[1], [1], [2]].map { .init(key: $0, .put([6])) })
        puts.isShared = true
        let shared = OneRoundRequest(id: id, age: age, mintedAt: .zero, epoch: 1, deadline: Timestamp(99), draft: puts)
        return [
            .changes(bounds), .changes(sizes),
            .timestamps(count: 3, clock: 1_000, hasTime: true, term: Term(4)),
            .read(keys: [[1], [2, 3]], at: Timestamp(8), attempt: id), .read(keys: [], at: nil, attempt: nil),
            .scan(KeyRange([1], [9]), at: Timestamp(8), limit: ScanLimit(entries: 10, bytes: 1_000)),
            .read(keys: [[1]], at: Timestamp(8), attempt: nil, valueBytes: 25),
            .scan(KeyRange([1], [9]), at: Timestamp(8), limit: ScanLimit(entries: 10, valueBytes: 25)),
            .scan(KeyRange([1], [9]), at: Timestamp(8), limit: .counting),
            .revisionRead(RevisionRead(keys: [namespace + [1, 7], namespace + [2, 8]], floor: Timestamp(6))),
            .commitOnce(once), .commitOnce(shared), .prepare(prepare), .commit(commit),
            .resolve(id, anchor: [5], .committed(Timestamp(9))), .resolve(id, anchor: [5], .rolledBack),
            .decide(id, primary: [5], mustEnd: true), .settle(id, primary: [5]), .changes(changes),
            .changes(history), .scan(KeyRange([1], [9]), at: Timestamp(8), limit: reversed),
        ]
    }

    /// An answer of each kind.
    private static var responses: [PartitionResponse] {
        let value = StoredEntry(.bytes([1, 2]), version: Timestamp(4))
        let counter = StoredEntry(.counter(-3), version: Timestamp(5))
        let page = EntryPage(entries: [.init(key: [1], entry: value), .init(key: [2], entry: counter)], next: [3])
        var bounds = CommitBounds(last: Timestamp(4), unchangedThrough: Timestamp(9), safePoint: Timestamp(2))
        bounds.keys = [[1], [2, 3]]
        var sizes = TableSizes(boundaries: [Timestamp(3)])
        sizes.count(writes: 1, of: [UInt8](repeating: 4, count: 11), from: value, to: nil)
        return [
            .bounds(bounds), .sizes(SizeChangePage(difference: sizes, through: Timestamp(9))),
            .timestamps(first: Timestamp(7)), .entries([value, nil, counter]), .page(page), .outcome(.done),
            .entries([value.truncated(to: 1)]), .page(page.projected(by: .counting)),
            .revised(RevisedEntries(revision: Timestamp(6), entries: [value, nil])), .needsTimestamp,
            .expired, .moved(to: NodeID(2), mayHappen: true), .moved(to: nil, mayHappen: false), .died(key: [1]),
            .timedOut(key: [1, 2]), .overloaded, .diskFull, .invalid(FieldError("a field", "has a rule")), .tooOld,
            .unreadable("a row is damaged"),
            .changes(
                ChangesPage(
                    entries: [
                        .init(key: [1], timestamp: Timestamp(4), entry: value),
                        .init(key: [2], timestamp: Timestamp(6), entry: nil),
                    ],
                    through: Timestamp(9),
                    isWhole: false
                )
            ),
        ]
    }

    static func run(_ bytes: [UInt8]) throws {
        if let request = try? ReadWitness.decode(bytes).request {
            try require(
                try PartitionRequest(encoded: try request.encoded()) == request,
                "\(request) is read back as another"
            )
        }
        if let response = try? PartitionResponse(encoded: bytes) {
            try require(
                try PartitionResponse(encoded: response.encoded) == response,
                "\(response) is read back as another"
            )
        }
    }
}
