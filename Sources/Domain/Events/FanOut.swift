package import DomainCore
import KVStore

/// Schedules a job for each entry in a per-event list of users, in batches of 100.
///
/// This job is stored in the event's home. It starts only once the list can no longer grow, so it visits each entry
/// once.
package struct FanOut<Part: FanOutPart>: Job {
    package static var kind: JobKind { Part.fanOut }

    package let event: EventID
    /// The subject of the last job scheduled, or nil for the first batch.
    package let after: UInt64?
    package var subject: UInt64 { event.rawValue }
    package var revision: UInt64 { after ?? 0 }
    package var unknownFields = UnknownFields()

    package init(_ event: EventID, after: UInt64? = nil) {
        self.event = event
        self.after = after
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        after = try reader.number(ifPresent: 2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.number(2, after)
    }

    package static func handler() -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            let list = Part.list(of: job.event)
            let start = job.after.map { list.place(of: Part.key(of: $0, in: list).bytes) }
            let found = try await ListCursor(pageSize: 100, after: start) {
                try await run.snapshot.records(Part.Entry.self, under: list, $0)
            }.page(PageRequest(limit: 100))
            let parts = found.items.map { Part($0.record, at: job.event) }
            return { txn in
                for part in parts { try txn.schedule(part, at: part.home, due: run.now) }
                guard found.next != nil, let last = parts.last else { return }
                try txn.schedule(Self(job.event, after: last.subject), at: run.home, due: run.now)
            }
        }
    }
}

/// The job that a ``FanOut`` schedules for one user.
package protocol FanOutPart: Job {
    /// The record type of the event's list.
    associatedtype Entry: Record
    /// The job kind of the ``FanOut`` that schedules this job.
    static var fanOut: JobKind { get }
    /// The user's home, where the job is stored.
    var home: Home { get }

    init(_ entry: Entry, at event: EventID)

    /// Returns the prefix of the event's list.
    static func list(of event: EventID) -> DomainKey
    /// Returns the key of the list entry for a job's subject.
    static func key(of subject: UInt64, in list: DomainKey) -> DomainKey
}
