import DomainCalendar
package import DomainCore
package import DomainDonations
package import DomainDonors

/// The id of a declaration. An online declaration has the id of its recurring gift or, without one, of its donation.
package struct GiftAidDeclarationID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A donor's permission to claim Gift Aid. Its original terms are immutable, and it outlives the donor's erasure.
package struct GiftAidDeclaration: Hashable, Sendable {
    package enum Method: UInt64, Hashable, Sendable, CaseIterable {
        case online = 1
        case written = 2
        case oral = 3

        package var name: String { "\(self)" }
    }

    package enum Status: String, Sendable, CaseIterable {
        case active, cancelled, void
    }

    /// The number of days after an oral declaration's written confirmation in which a cancellation undoes it from the
    /// start.
    private static let coolingOffDays = 30

    package let id: GiftAidDeclarationID
    package let organization: OrganizationID
    /// The donor record that the declaration was made for. A merge does not change it.
    package let donor: DonorID
    /// The user of that donor record, who can read and cancel the declaration.
    let user: UserID?
    /// False if an online donor had not confirmed their email address, by which donor records are merged. The
    /// declaration then covers only the gifts that ``user`` has paid.
    package let isVerified: Bool
    package let method: Method
    package let charity: String
    package let wording: String
    package let declaredDetails: TaxDetails
    package let madeOn: CalendarDate
    package let recordedAt: Instant
    /// The first day whose gifts the declaration covers. Nil if it covers only the gift that it was made with and, for
    /// a recurring gift, the later payments.
    package let from: CalendarDate?
    /// The last day whose gifts the declaration covers, or nil if it has no end.
    package let to: CalendarDate?
    /// When the written confirmation of an oral declaration was sent. Every oral declaration has it, and no other.
    package internal(set) var confirmedOn: CalendarDate?
    /// A note of where the original declaration is kept.
    package internal(set) var reference: String?
    /// The amendments, oldest first.
    package internal(set) var history: [GiftAidAmendment] = []
    /// The ids of the donor records and gifts that staff have taken from the declaration's donor, oldest first. They
    /// count only after an erasure, which would otherwise leave the claims for those gifts valid.
    var reassigned: [UInt64] = []
    package var unknownFields = UnknownFields()

    /// The present name and home address.
    package var details: TaxDetails { history.compactMap(\.details).last ?? declaredDetails }

    package var cancelledFrom: CalendarDate? { history.compactMap(\.from).min() }

    package var status: Status {
        history.contains { $0.kind == .voided } ? .void : cancelledFrom == nil ? .active : .cancelled
    }

    /// Returns whether the declaration can cover a gift of this day or a later one.
    package func isOpen(on day: CalendarDate) -> Bool { !isRevoked(on: day) && day <= to ?? day }

    /// Returns whether the declaration is void, or a cancellation applies to the gifts of `day`.
    func isRevoked(on day: CalendarDate) -> Bool {
        if status == .void { return true }
        guard let cancelledFrom else { return false }
        return cancelledFrom <= day
            || confirmedOn.map { cancelledFrom <= $0.adding(days: Self.coolingOffDays) } ?? false
    }
}

extension GiftAidDeclaration: DatedRecord {
    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        donor = try reader.id(3)
        user = try reader.id(ifPresent: 4)
        isVerified = try reader.flag(5)
        method = try reader.choice(6)
        charity = try reader.text(7)
        wording = try reader.text(8)
        declaredDetails = try reader.record(9)
        madeOn = try reader.calendarDate(10)
        recordedAt = try reader.instant(11)
        from = try reader.text(ifPresent: 12).flatMap { CalendarDate($0) }
        to = try reader.text(ifPresent: 13).flatMap { CalendarDate($0) }
        confirmedOn = try reader.text(ifPresent: 14).flatMap { CalendarDate($0) }
        reference = try reader.text(ifPresent: 15)
        history = try reader.records(16)
        reassigned = try reader.numbers(17)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.id(3, donor)
        writer.id(4, user)
        writer.flag(5, isVerified)
        writer.choice(6, method)
        writer.text(7, charity)
        writer.text(8, wording)
        writer.record(9, declaredDetails)
        writer.text(10, madeOn.description)
        writer.instant(11, recordedAt)
        writer.text(12, from?.description)
        writer.text(13, to?.description)
        writer.text(14, confirmedOn?.description)
        writer.text(15, reference)
        writer.records(16, history)
        writer.numbers(17, reassigned)
    }
}

/// An entry of a declaration's history. The activity log says which member of staff made it.
package struct GiftAidAmendment: Hashable, Sendable {
    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        case corrected = 1
        case cancelled = 2
        case voided = 3

        package var name: String { "\(self)" }
    }

    package let kind: Kind
    package let at: Instant
    package internal(set) var isByDonor = false
    /// For a cancellation, the first day without Gift Aid.
    package internal(set) var from: CalendarDate?
    /// For a correction, the new name and home address.
    package internal(set) var details: TaxDetails?
    package var unknownFields = UnknownFields()
}

extension GiftAidAmendment: Record {
    package init(from reader: inout RecordReader) throws(RecordError) {
        kind = try reader.choice(1)
        at = try reader.instant(2)
        isByDonor = try reader.flag(3)
        from = try reader.text(ifPresent: 4).flatMap { CalendarDate($0) }
        details = try reader.record(ifPresent: 5)
    }

    package func write(to writer: inout RecordWriter) {
        writer.choice(1, kind)
        writer.instant(2, at)
        writer.flag(3, isByDonor)
        writer.text(4, from?.description)
        writer.record(5, details)
    }
}
