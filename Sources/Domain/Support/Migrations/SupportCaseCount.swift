import DomainCore
import KVStore

/// The number of cases that earlier releases opened without the counter of ``SupportCaseNumber``. The record never
/// changes, and is the base of all later case numbers.
struct SupportCaseCount: Record {
    let count: UInt64
    var unknownFields = UnknownFields()

    init(from reader: inout RecordReader) throws(RecordError) { count = try reader.number(1) }

    func write(to writer: inout RecordWriter) { writer.number(1, count) }

    static func read(_ view: some RecordView) async throws -> UInt64 {
        try await view.record(Self.self, at: SupportKeys.caseCount)?.record.count ?? 0
    }
}
