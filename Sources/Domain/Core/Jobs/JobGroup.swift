package import KVStore

/// The context shared by jobs that run in one batch. ``spansHomes``, ``isRetry`` and ``kinds`` are set only for
/// ``JobHandler/together(_:_:)``.
package struct JobGroup: Sendable {
    /// The node's estimate of cluster time.
    package let now: Instant
    /// The whole home of the jobs, never a slice, because timers, deliveries and the jobs that an erasure drops are
    /// looked for in whole homes. If the group ``spansHomes``, this is the home of the first job.
    package let home: Home
    /// A snapshot taken at the start of the run.
    package let snapshot: Snapshot
    package let database: Database
    /// Whether the jobs may come from all homes of a partition.
    package internal(set) var spansHomes = false
    /// Whether one of the jobs has failed before.
    package internal(set) var isRetry = false
    /// The kinds that the worker runs. A program that uses the libraries may run only some.
    package internal(set) var kinds: [JobKind] = []
    private let ids: any IdentifierSource

    init(at home: Home, _ services: Services, now: Instant, _ snapshot: Snapshot) {
        self.now = now
        self.home = home.whole
        self.snapshot = snapshot
        database = services.database
        ids = services.ids
    }

    /// Returns new ids in the jobs' home, in ascending order.
    package func mint(_ count: Int) async throws -> [UInt64] {
        try await ids.mint(at: Array(repeating: home, count: count)).sorted()
    }

    /// Returns a new id for each home, in the same order. The ids of one home are in ascending order.
    package func mint(at homes: [Home]) async throws -> [UInt64] {
        let minted = try await ids.mint(at: homes)
        var unused = Dictionary(zip(homes, minted).map { ($0, [$1]) }, uniquingKeysWith: +).mapValues {
            $0.sorted(by: >)
        }
        return homes.compactMap { unused[$0]?.popLast() }
    }
}
