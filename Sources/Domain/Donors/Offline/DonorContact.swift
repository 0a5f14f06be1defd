package import DomainCore
package import KVStore

/// A contact as feature level 3 stores it. It is read as a ``DonorRecord``.
struct DonorContact: Record, Hashable {
    let id: DonorID
    let details: ContactDetails
    /// The number of gifts that are not void.
    let giftCount: Int
    /// The sums of those gifts.
    let given: DonorSums
    /// The import that created the contact. Undoing that import deletes the contact if it has no other gift.
    var importID: GiftImportID?
    var unknownFields = UnknownFields()

    init(_ record: DonorRecord) {
        id = record.id
        details = record.details
        importID = record.importID
        giftCount = record.giftCount
        given = record.given
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        details = ContactDetails(
            name: try reader.text(2),
            email: try reader.text(ifPresent: 3),
            address: try reader.text(ifPresent: 4),
            allowsContact: try reader.flag(ifPresent: 5) ?? false
        )
        giftCount = try reader.tally(6)
        given = try reader.sums(7)
        importID = try reader.id(ifPresent: 8)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, details.name)
        writer.text(3, details.email)
        writer.text(4, details.address)
        writer.flag(5, details.allowsContact ? true : nil)
        writer.tally(6, giftCount)
        writer.sums(7, given)
        writer.id(8, importID)
    }
}

extension DonorRecord {
    /// Converts a contact of feature level 3. That format has no dates, so the time of the contact's last change is
    /// used. An older file then restores neither an old address nor a consent that was withdrawn.
    init(_ stored: Stored<DonorContact>, of organization: OrganizationID) {
        let contact = stored.record
        let changedAt = stored.version.instant
        self.init(contact.id, contact.details, of: organization, user: nil, at: changedAt)
        giftCount = contact.giftCount
        given = contact.given
        importID = contact.importID
        hasContactRow = true
        addressAt = details.address == nil ? nil : changedAt
        consentAt = details.allowsContact ? nil : changedAt
    }
}

/// The record that serializes the writers of an organization's donor records and offline gifts. See ``DonorBook``.
package struct ContactBook: Record {
    /// The import that is being booked or undone. There is at most one, which `ImportedRow` relies on.
    package var activeImport: GiftImportID?
    /// The first day of the organization's books. It is stored here because every writer of gifts reads this record.
    /// Older gifts do not count as income, unless they are in a deposit. With nil, all gifts count.
    var firstDay: CalendarDate?
    /// The random key with which imports digest lines and payers. See `LineKey`.
    package var lineKey: [UInt8]?
    package var unknownFields = UnknownFields()

    package init() {}

    package init(from reader: inout RecordReader) throws(RecordError) {
        activeImport = try reader.id(ifPresent: 1)
        firstDay = try reader.text(ifPresent: 5).flatMap { CalendarDate($0) }
        lineKey = try reader.bytes(ifPresent: 6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, activeImport)
        writer.text(5, firstDay?.description)
        writer.bytes(6, lineKey)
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
