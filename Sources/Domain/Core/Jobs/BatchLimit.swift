import KVStore

/// Learns how many jobs fit into one transaction.
///
/// The size of a batch is known only after it has been planned. Without this limit, every batch of a backlog would be
/// planned in full, and again at each level of its bisection. The estimate is proportional to a job's own size, because
/// a job that lists eight gifts writes eight times as much as one that lists one.
struct BatchLimit {
    private static let maxOperations = Double(TransactionLimits.operations) * 0.9

    /// The estimated operations for each byte of a job, by the job's kind.
    private var operationsPerByte: [UInt8: Double] = [:]

    /// Returns how many of the first jobs are expected to fit: at least one.
    func count(of jobs: [StoredJob]) -> Int {
        var operations = 0.0
        let fitting = jobs.prefix { job in
            operations += operationsPerByte[job.place.kind, default: 0] * Self.size(of: job)
            return operations <= Self.maxOperations
        }
        return max(1, fitting.count)
    }

    /// Records the operations of each part of a batch, whether or not it can be committed. An estimate rises at once, and
    /// falls gradually.
    ///
    /// - Parameter parts: Each part has jobs of one kind.
    mutating func measured(_ parts: [[StoredJob]], _ operations: [Int]) {
        var totals: [UInt8: (operations: Double, size: Double)] = [:]
        for (jobs, count) in zip(parts, operations) {
            totals[jobs[0].place.kind, default: (0, 0)].operations += Double(count)
            totals[jobs[0].place.kind, default: (0, 0)].size += jobs.reduce(0) { $0 + Self.size(of: $1) }
        }
        for (kind, total) in totals {
            let measured = total.operations / total.size
            operationsPerByte[kind] = max(measured, (measured + operationsPerByte[kind, default: 0]) / 2)
        }
    }

    private static func size(of job: StoredJob) -> Double { Double(job.record.content.count + 1) }
}
