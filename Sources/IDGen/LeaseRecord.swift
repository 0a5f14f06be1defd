import DomainCore

/// A worker's latest lease, as stored. No other lease of this worker may begin before it ends.
struct LeaseRecord: Record {
    let worker: UInt16
    /// Identifies the lease holder.
    let token: UInt64
    /// The exclusive end of the interval, in milliseconds since 1970.
    let upTo: UInt64
    var unknownFields = UnknownFields()

    init(_ lease: WorkerLease) {
        worker = lease.worker
        token = lease.token
        upTo = lease.upTo
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        let worker = try reader.number(1)
        guard worker < SnowflakeID.workerCount else { throw RecordError("a worker has ten bits") }
        self.worker = UInt16(worker)
        token = try reader.number(2)
        upTo = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(worker))
        writer.number(2, token)
        writer.number(3, upTo)
    }
}

extension LeaseRecord {
    /// All leases are in one bucket, so that a single scan finds a free worker.
    static let all = DomainKey(.workerLeases, in: Bucket(0))

    static func key(of worker: UInt16) -> DomainKey { all.appending(UInt64(worker)) }
}
