import TestAssertions
import Testing

@testable import KVStore

@Suite struct ReadPoolTests {
    /// Completes reads only when the test says so.
    private final class Readers: ConcurrentReadExecutor {
        let maxConcurrentReads = 8
        var completions: [() -> Void] = []
        var begun: [ReadTenant] = []

        func performRead(_ work: @escaping () -> Void, completion: @escaping () -> Void) {
            work()
            completions.append(completion)
        }

        func completeOldest() {
            let completion = completions.removeFirst()
            completion()
        }

        func enqueue(_ action: @escaping () -> Void) {}
        func enqueue(after delay: Duration, _ action: @escaping () -> Void) {}
        func perform(on worker: LoopWorker, _ work: @escaping () -> Void, completion: @escaping () -> Void) {}
    }

    private let readers = Readers()
    private let pool: ReadPool

    init() { pool = ReadPool(readers) }

    private func submit(_ count: Int, for tenant: ReadTenant, _ kind: ReadLane.Kind = .short) {
        for _ in 0..<count {
            pool.submit(to: ReadLane(tenant, kind)) { [readers] in
                ReadPool.Job(work: { readers.begun.append(tenant) }, completion: {})
            }
        }
    }

    @Test func namespacesLeaveThreadsToEachOtherAndToTheSite() {
        submit(100, for: .namespace(1))
        expectEqual(pool.runningCount, 4)
        submit(100, for: .namespace(2))
        expectEqual(pool.runningCount, 6)
        submit(3, for: .site)
        readers.completeOldest()
        expectEqual(readers.begun.dropFirst(6), [.site, .site, .site])
    }

    @Test func aFloodOfLongReadsNeitherDelaysNorRefusesANeighbour() {
        submit(300, for: .namespace(1), .long)
        expect(!pool.hasCapacity(in: ReadLane(.namespace(1), .long)))
        expect(pool.hasCapacity(in: ReadLane(.namespace(2), .long)))
        submit(1, for: .namespace(2), .long)
        expectEqual(readers.begun, [.namespace(1), .namespace(2)])
    }

    @Test func busyNamespacesTakeTurns() {
        for id: UInt64 in 1...4 { submit(50, for: .namespace(id), .long) }
        for _ in 0..<38 { readers.completeOldest() }
        for id: UInt64 in 1...4 { expect(9...11 ~= readers.begun.count { $0 == .namespace(id) }) }
    }
}
