import KVStore
import Synchronization  // impure: locks only

/// Commits the renewals of a namespace that arrive during one commit together in the next. The first caller of a batch
/// commits it for the others.
final class RenewalBatcher: Sendable {
    private struct Renewal {
        let id: LeaseID
        let prefix: [UInt8]
        let continuation: CheckedContinuation<Signal, Never>?
    }

    private enum Signal {
        case finished(Result<Lease, any Error>)
        /// The caller commits this batch, whose first renewal is its own.
        case lead([Renewal])
    }

    private struct State {
        var queue: [Renewal] = []
        var isCommitting = false
    }

    /// A renewal takes two operations.
    private static let batchSize = 500

    private let database: Database
    private let layout: NamespaceKeys
    private let state = Mutex(State())

    init(_ database: Database, _ layout: NamespaceKeys) {
        self.database = database
        self.layout = layout
    }

    /// - Parameter prefix: The caller's.
    func renew(_ id: LeaseID, for prefix: [UInt8]) async throws -> Lease {
        let signal = await withCheckedContinuation { (continuation: CheckedContinuation<Signal, Never>) in
            let immediate: Signal? = state.withLock { state in
                defer { state.isCommitting = true }
                guard state.isCommitting else { return .lead([Renewal(id: id, prefix: prefix, continuation: nil)]) }
                guard state.queue.count < ServiceLimits.leases else {
                    return .finished(.failure(TransactionError.overloaded))
                }
                state.queue.append(Renewal(id: id, prefix: prefix, continuation: continuation))
                return nil
            }
            if let immediate { continuation.resume(returning: immediate) }
        }
        switch signal {
        case .finished(let result): return try result.get()
        case .lead(let batch): return try await lead(batch).get()
        }
    }

    private func lead(_ batch: [Renewal]) async -> Result<Lease, any Error> {
        var failed: [Renewal] = []
        let renewed: Result<[LeaseID: Lease], any Error>
        do { renewed = .success(try await commit(batch)) } catch {
            renewed = .failure(error)
            // They have waited for as long, and their clients should try another node.
            failed = state.withLock { state in
                defer { state.queue = [] }
                return state.queue
            }
        }
        let next = state.withLock { state in
            let next = Array(state.queue.prefix(Self.batchSize))
            state.queue.removeFirst(next.count)
            state.isCommitting = !next.isEmpty
            return next
        }
        next.first?.continuation?.resume(returning: .lead(next))
        func result(_ renewal: Renewal) -> Result<Lease, any Error> {
            renewed.flatMap { leases in
                guard let lease = leases[renewal.id], lease.prefix.starts(with: renewal.prefix) else {
                    return .failure(ServiceError.leaseNotFound)
                }
                return .success(lease)
            }
        }
        for renewal in batch.dropFirst() + failed {
            renewal.continuation?.resume(returning: .finished(result(renewal)))
        }
        return result(batch[0])
    }

    /// Rewrites the leases that still exist. Their content never changes, so only their existence is checked.
    private func commit(_ batch: [Renewal]) async throws -> [LeaseID: Lease] {
        while true {
            let entries = try await database.snapshot().get(batch.map { layout.key(.leases, $0.id) })
            var leases: [LeaseID: Lease] = [:]
            for (renewal, entry) in zip(batch, entries) {
                guard let entry, case let lease = try Lease(renewal.id, entry) else { continue }
                if lease.prefix.starts(with: renewal.prefix) { leases[renewal.id] = lease }
            }
            do {
                let committed = try await database.transact { transaction in
                    for (id, lease) in leases.sorted(by: { $0.key < $1.key }) {
                        transaction.check(layout.key(.leases, id), .exists)
                        transaction.put(lease.encoded, at: layout.key(.leases, id))
                    }
                    transaction.allowDiskReserve()
                }
                return leases.mapValues { lease in
                    var lease = lease
                    lease.renewedAt = committed.timestamp
                    return lease
                }
            } catch TransactionError.refused {
                // One of them has ended, and the next read leaves it out.
            }
        }
    }
}
