package import DomainCore
package import KVStore

/// The record that serializes the writers of an organization's donor records and offline gifts. See ``DonorBook``.
package struct ContactBook: Record {
    /// The import that is being booked or undone. There is at most one, which `ImportedRow` relies on.
    package var activeImport: GiftImportID?
    /// The first day of the organization's books. It is stored here because every writer of gifts reads this record.
    /// Older gifts do not count as income, unless they are in a deposit. With nil, all gifts count.
    var firstDay: CalendarDate?
    /// The greatest first day that was ever moved back or cleared. Older gifts stay history until a job has rebooked
    /// them. The job does not reset this day, because several such jobs can overlap.
    var withdrawnFirstDay: CalendarDate?
    /// The random key with which imports digest lines and payers. See `LineKey`.
    package var lineKey: [UInt8]?
    package var unknownFields = UnknownFields()

    package init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        activeImport = try reader.id(ifPresent: 1)
        firstDay = try reader.text(ifPresent: 5).flatMap { CalendarDate($0) }
        lineKey = try reader.bytes(ifPresent: 6)
        withdrawnFirstDay = try reader.text(ifPresent: 7).flatMap { CalendarDate($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, activeImport)
        writer.text(5, firstDay?.description)
        writer.bytes(6, lineKey)
        writer.text(7, withdrawnFirstDay?.description)
    }
}

extension Transaction {
    /// Rewrites the ``ContactBook`` unchanged, so that this transaction conflicts with the organization's other
    /// writers.
    package func touchContactBook(of organization: OrganizationID) async throws(TransactionError) {
        let key = DonorKeys.book(of: organization)
        put(try await record(ContactBook.self, at: key)?.record ?? ContactBook(), at: key)
    }
}
