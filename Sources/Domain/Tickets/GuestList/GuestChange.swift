import DomainAccounts
import DomainCore

/// A change to the guest of one place. A property that is nil leaves that detail as it is; `.some(nil)` removes it.
///
/// Organizers may make any change, and door staff may only name and replace guests. The buyer of a table may change the
/// guests of its places. Other buyers and holders cannot use this type.
package struct GuestChange: Hashable, Sendable {
    package static let noteLimit = 500
    /// The maximum number of changes in one call.
    package static let limit = 500

    package let ticket: TicketID
    /// The ``Ticket/guestNumber`` of the guest whom another person replaces, or nil if the change only corrects the
    /// guest's details. A replacement gives the ticket a new code, and first clears the name, address, answers and
    /// note. The table stays. The new guest does not get a paddle that was used or shared, unless it is the party's.
    package var replaces: UInt64?
    package var name: GuestName??
    package var email: String??
    /// The answers to change. An empty text removes an answer, and questions that are not listed keep their answers.
    package var answers: [TicketAttendee.Answer] = []
    /// Only organizers may change the note, the table and the paddle.
    package var note: String??
    package var table: Int64??
    package var paddle: Int64??

    package init(_ ticket: TicketID) { self.ticket = ticket }

    package var isEmpty: Bool { self == GuestChange(ticket) }

    var changesGuest: Bool { replaces != nil || name != nil || email != nil || !answers.isEmpty || note != nil }

    func validate(at pointer: String, _ errors: inout ValidationErrorCollector) {
        if let name = name ?? nil {
            errors.check(pointer + "/lastName", name.full, characters: 1...TicketAttendee.nameLimit)
        }
        if let rule = (email ?? nil).flatMap(Profile.violatedRule(ofNewAddress:)) {
            errors.add(pointer + "/email", "no-address", rule)
        }
        if let note = note ?? nil { errors.check(pointer + "/note", note, characters: 1...Self.noteLimit) }
    }

    /// Returns an attendee with this change's name and answers.
    func applied(to old: TicketAttendee?) -> TicketAttendee {
        var attendee = old ?? TicketAttendee()
        if let name {
            attendee.name = name?.full
            attendee.lastName = name?.storedLastName
        }
        attendee.answers.removeAll { known in answers.contains { $0.question == known.question } }
        attendee.answers += answers.filter { !$0.text.isEmpty }
        return attendee
    }
}

/// A guest's name, split into first and last name for sorting lists.
package struct GuestName: Hashable, Sendable {
    /// The first names with any title, or empty if the name is a single word.
    package let first: String
    package let last: String

    package init(first: String, last: String) {
        (self.first, self.last) = last.isEmpty ? ("", first) : (first, last)
    }

    /// Splits a name that was given as one text: `Sir Hugh Bell OBE` has the last name `Bell OBE`.
    package init(_ full: String) {
        let words = full.split(whereSeparator: \.isWhitespace).map(String.init)
        let start = PersonName.startOfLastName(in: words)
        self.init(first: words[..<start].joined(separator: " "), last: words[start...].joined(separator: " "))
    }

    package var full: String { first.isEmpty ? last : first + " " + last }

    /// Orders names by last name, then by first name.
    package var sortKey: String { last.searchable + "\t" + first.searchable }

    /// The last name to store, or nil if splitting the full name gives the same last name.
    fileprivate var storedLastName: String? { GuestName(full) == self ? nil : last }
}

extension TicketAttendee {
    package var guestName: GuestName? {
        guard let name else { return nil }
        guard let lastName, name == lastName || name.hasSuffix(" " + lastName) else { return GuestName(name) }
        return GuestName(first: String(name.dropLast(lastName.count + 1)), last: lastName)
    }

    /// Returns whether the attendee's name equals `other`, apart from the order of its words and from added words such
    /// as a title. Returns nil if the attendee has no name.
    func isNamed(_ other: String) -> Bool? {
        guard let name else { return nil }
        let own = Set(name.searchWords)
        let others = Set(other.searchWords)
        return own.isSubset(of: others) || others.isSubset(of: own)
    }
}
