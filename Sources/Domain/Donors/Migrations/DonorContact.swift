import DomainAccounts
import DomainCore
import DomainEvents
import KVStore

/// A contact as feature level 3 stored it.
///
/// The migration `donor-records` copies each contact to a ``DonorRecord``, and leaves this row and its entry in the
/// index of identities behind. The record's next change deletes both, and so does the erasure of their owner.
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

extension DonorContact {
    static let table = TableDeclaration(
        .contacts,
        "donor-contacts",
        key: "organization │ newest contact first",
        value: .record(DonorContact.self),
        personalData: .deleted
    )

    static let erasure = PersonalDataPart.each(
        "donor-contacts",
        under: { DonorKeys.contacts(of: .personal($0)) },
        delete
    )

    /// Deletes a contact together with its index entry, which verification requires.
    @Sendable private static func delete(
        _ stored: Stored<DonorContact>,
        _ context: inout ErasureContext
    ) async throws {
        let contact = stored.record
        let organization = OrganizationID.personal(context.user)
        let identity = contact.details.identity(context.registry[(any SecretMaker).self])
        context.change { txn in
            txn.delete(DonorKeys.contact(contact.id, of: organization))
            txn.delete(DonorKeys.identity(identity, of: organization))
        }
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

extension RecordView {
    /// Reads a record that has ``DonorRecord/hasContactRow`` from that row. The row has the version that clients have
    /// seen, whereas the migration has given the record a later one.
    func contactRow(_ id: DonorID, of organization: OrganizationID) async throws -> Stored<DonorRecord> {
        guard let found = try await record(DonorContact.self, at: DonorKeys.contact(id, of: organization)) else {
            throw DomainError.notFound
        }
        return Stored(DonorRecord(found, of: organization), version: found.version)
    }
}
