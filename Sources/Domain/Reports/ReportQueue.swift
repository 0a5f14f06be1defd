import DomainConfiguration
import DomainCore
import KVStore

/// The unfinished reports of an organization. The record is absent while there are none.
struct ReportQueue: Record {
    /// The reports that are running, or whose first slice waits for a node.
    var admitted: [ReportID] = []
    /// The others, oldest first.
    var waiting: [ReportID] = []
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        admitted = try reader.numbers(1).map { ReportID($0) }
        waiting = try reader.numbers(2).map { ReportID($0) }
    }

    func write(to writer: inout RecordWriter) {
        writer.numbers(1, admitted.map(\.rawValue))
        writer.numbers(2, waiting.map(\.rawValue))
    }
}

extension Reports {
    /// Inserts a report and queues it.
    ///
    /// - Returns: False, without any write, if `waitingLimit` reports are waiting already.
    func enqueue(_ report: Report, waitingLimit: Int, in txn: Transaction) async throws(TransactionError) -> Bool {
        var queue = try await queue(of: report.organization, in: txn)
        guard queue.waiting.count < waitingLimit else { return false }
        try await txn.insert(report)
        queue.waiting.append(report.id)
        try admit(from: queue, of: report.organization, in: txn)
        return true
    }

    /// Takes a report out of the queue, and gives its place to the next.
    func dequeue(_ report: Report, in txn: Transaction) async throws(TransactionError) {
        var queue = try await queue(of: report.organization, in: txn)
        queue.admitted.removeAll { $0 == report.id }
        queue.waiting.removeAll { $0 == report.id }
        try admit(from: queue, of: report.organization, in: txn)
    }

    /// Starts the waiting reports that a raised `reports.running` has made room for.
    func admitWaiting(of organization: OrganizationID, in txn: Transaction) async throws(TransactionError) {
        let queue = try await queue(of: organization, in: txn)
        guard !queue.waiting.isEmpty, queue.admitted.count < settings[.reportsRunning] else { return }
        try admit(from: queue, of: organization, in: txn)
    }

    private func queue(
        of organization: OrganizationID,
        in txn: Transaction
    ) async throws(TransactionError) -> ReportQueue {
        try await txn.record(ReportQueue.self, at: ReportKeys.queue(of: organization))?.record ?? ReportQueue()
    }

    /// Starts as many waiting reports as `reports.running` allows, and writes the queue.
    private func admit(
        from queue: ReportQueue,
        of organization: OrganizationID,
        in txn: Transaction
    ) throws(TransactionError) {
        var queue = queue
        while queue.admitted.count < settings[.reportsRunning], !queue.waiting.isEmpty {
            let id = queue.waiting.removeFirst()
            queue.admitted.append(id)
            try txn.schedule(ReportSlice(id, generation: 0), at: Home(namedBy: id), due: services.now)
        }
        let key = ReportKeys.queue(of: organization)
        if queue.admitted.isEmpty { txn.delete(key) } else { txn.put(queue, at: key) }
    }
}
