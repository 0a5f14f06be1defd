import DomainCore
import DomainNotifications

/// What a donor's record said before an import changed it. A record keeps its last ``maxCount`` revisions.
///
/// The revisions are stored with the donor and not with the import, so that deleting the donor deletes them.
struct DonorRevision: Record, Hashable {
    fileprivate static let maxCount = 8

    fileprivate let importID: GiftImportID
    /// The earlier details without the name and email address, which no import changes.
    fileprivate var details = ContactDetails(name: "")
    fileprivate var addressAt: Instant?
    fileprivate var consentAt: Instant?
    /// A hash of the details as the import left them. If the details have changed since, undoing the import keeps them.
    fileprivate var result: UInt64 = 0
    var unknownFields = UnknownFields()

    fileprivate init(_ record: DonorRecord, before id: GiftImportID) {
        importID = id
        details = record.details
        addressAt = record.addressAt
        consentAt = record.consentAt
        details.name = ""
        details.email = nil
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        importID = try reader.id(1)
        details.address = try reader.text(ifPresent: 2)
        details.firstName = try reader.text(ifPresent: 3)
        details.lastName = try reader.text(ifPresent: 4)
        details.isCompany = try reader.flag(5)
        details.consent = try reader.flag(ifPresent: 6)
        details.language = try reader.text(ifPresent: 7).flatMap(Language.init(rawValue:))
        addressAt = try reader.instant(ifPresent: 8)
        consentAt = try reader.instant(ifPresent: 9)
        result = try reader.number(10)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, importID)
        writer.text(2, details.address)
        writer.text(3, details.firstName)
        writer.text(4, details.lastName)
        writer.flag(5, details.isCompany)
        writer.flag(6, details.consent)
        writer.text(7, details.language?.rawValue)
        writer.instant(8, addressAt)
        writer.instant(9, consentAt)
        writer.number(10, result)
    }
}

extension DonorRecord {
    /// Keeps the details that an import has replaced. Returns whether this is the import's first change to the record.
    package mutating func remember(_ old: DonorRecord, before id: GiftImportID) -> Bool {
        let isFirst = revisions.last?.importID != id
        if isFirst { revisions = revisions.suffix(DonorRevision.maxCount - 1) + [DonorRevision(old, before: id)] }
        revisions[revisions.count - 1].result = details.taught
        return isFirst
    }

    /// Reverses an import's changes to the record, unless somebody has provided newer details.
    package mutating func forget(_ id: GiftImportID) {
        guard let index = revisions.firstIndex(where: { $0.importID == id }) else { return }
        var old = revisions.remove(at: index)
        if index < revisions.count {
            // A later import has changed the record too. Undoing that import must then restore the older details.
            guard revisions[index].details.taught == old.result else { return }
            revisions[index].details = old.details
            revisions[index].addressAt = old.addressAt
            revisions[index].consentAt = old.consentAt
        } else if details.taught == old.result {
            old.details.name = details.name
            old.details.email = details.email
            details = old.details
            addressAt = old.addressAt
            consentAt = old.consentAt
        }
    }
}

extension ContactDetails {
    /// A hash of the details that an import can change.
    fileprivate var taught: UInt64 {
        let texts = [address, firstName, lastName, "\(isCompany)", consent.map { "\($0)" }, language?.rawValue]
        return texts.map { $0 ?? "" }.joined(separator: "\t").donorHash
    }
}
