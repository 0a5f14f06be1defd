package import DomainCore
import DomainEvents
import DomainPayments
package import KVStore

/// The rights that come with a ticket.
///
/// A change of a ticket type can extend the rights of sold tickets, but never reduce them. The type keeps its earlier
/// terms under a revision number, and each reservation records the revision that it was made under.
///
/// The exception is a later deadline that a ticket has only because its event was moved: the next move replaces it.
/// Otherwise a mistyped year would let every buyer return their tickets long after the event.
package struct TicketTerms: Record, Hashable {
    /// The last revision that was sold with these terms.
    let revision: UInt64
    /// The deadline for the buyer to return the ticket, or nil if only organizers can refund.
    package private(set) var refundableUntil: Instant?
    package private(set) var isTransferable: Bool
    /// Whether these terms were merged from several revisions, so that a ticket may have been sold with fewer rights.
    fileprivate var isMerged = false
    /// Whether a move of the event replaced these terms, and not an edit of the type.
    fileprivate var isReplacedByMove = false
    package var unknownFields = UnknownFields()

    fileprivate init(_ details: TicketTypeDetails, revision: UInt64) {
        self.revision = revision
        refundableUntil = details.refundableUntil
        isTransferable = details.isTransferable
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        revision = try reader.number(1)
        refundableUntil = try reader.instant(ifPresent: 2)
        isTransferable = try reader.flag(3)
        isMerged = try reader.flag(ifPresent: 4) ?? false
        isReplacedByMove = try reader.flag(ifPresent: 5) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, revision)
        writer.instant(2, refundableUntil)
        writer.flag(3, isTransferable)
        writer.flag(4, isMerged ? true : nil)
        writer.flag(5, isReplacedByMove ? true : nil)
    }

    package func isRefundable(at now: Instant) -> Bool { refundableUntil.map { now < $0 } ?? false }

    /// Returns these terms with every right of `other` added.
    fileprivate func extended(by other: TicketTerms) -> TicketTerms {
        var terms = self
        terms.refundableUntil = [refundableUntil, other.refundableUntil].compactMap(\.self).max()
        terms.isTransferable = isTransferable || other.isTransferable
        return terms
    }
}

extension TicketType {
    /// The cause of a change to a ticket type's details.
    enum Change {
        case edit
        case move
    }

    private static let maxEarlierTerms = 50

    /// The revision of the terms on sale. It is 0 until the terms first change, as for tickets of earlier releases.
    var termsRevision: UInt64 { earlierTerms.last.map { $0.revision + 1 } ?? 0 }

    /// Returns the best terms that have applied since a ticket of this type was reserved, except those that
    /// applied only between two later moves of the event.
    package func terms(of ticket: Ticket) -> TicketTerms { terms(since: ticket.termsRevision) }

    /// Returns whether the deadline still allows the buyer to return a ticket. A free one has no deadline. The caller
    /// must check that the ticket is unused, is with its buyer and is not priced offline.
    package func allowsReturn(of ticket: Ticket, at now: Instant) -> Bool {
        ticket.price.amount == 0 || terms(of: ticket).isRefundable(at: now)
    }

    /// Returns whether the terms that a ticket was sold with, without later extensions, let its buyer return it. Such a
    /// refund is made even if the event's money was paid out.
    func wasSoldAsRefundable(_ ticket: Ticket, at now: Instant) -> Bool {
        let sold = earlierTerms.first { $0.revision >= ticket.termsRevision } ?? terms(since: termsRevision)
        return !sold.isMerged && sold.isRefundable(at: now)
    }

    func terms(since revision: UInt64) -> TicketTerms {
        var best = TicketTerms(details, revision: termsRevision)
        var isSetByMove = false
        for terms in earlierTerms where terms.revision >= revision {
            if !(isSetByMove && terms.isReplacedByMove) { best = best.extended(by: terms) }
            isSetByMove = terms.isReplacedByMove
        }
        return best
    }

    /// Returns whether a ticket of any revision could still be returned.
    fileprivate func hasRefundableTerms(at now: Instant) -> Bool {
        (earlierTerms + [terms(since: termsRevision)]).contains { $0.isRefundable(at: now) }
    }

    /// Keeps the terms of `old` for the tickets that were reserved so far, if the current details reduce those terms or
    /// move the deadline for returns.
    mutating func keepTerms(of old: TicketTypeDetails, after change: Change) {
        var earlier = TicketTerms(old, revision: termsRevision)
        earlier.isReplacedByMove = change == .move
        let current = terms(since: termsRevision)
        guard current.extended(by: earlier) != current || earlier.refundableUntil != current.refundableUntil else {
            return
        }
        earlierTerms.append(earlier)
        guard earlierTerms.count > Self.maxEarlierTerms else { return }
        let oldest = earlierTerms.removeFirst()
        earlierTerms[0] = earlierTerms[0].extended(by: oldest)
        earlierTerms[0].isMerged = true
    }
}

extension TicketsCapability: SalesReserveProvider {
    /// Sums the tickets that their buyers can still return, including transferred ones, which can be transferred back.
    /// Tickets are read only while some deadline has not passed.
    package static func refundableSales(of event: EventID, in snapshot: Snapshot) async throws -> Int64 {
        let now = snapshot.timestamp.instant
        let all = try await snapshot.allRecords(TicketType.self, under: TicketKeys.types(of: event)).map(\.record)
        let types = all.filter { $0.hasRefundableTerms(at: now) }
        guard !types.isEmpty else { return 0 }
        var prices: [ReservationID: (buyer: UserID, sum: Int64)] = [:]
        try await snapshot.allTickets(of: event).forEachPage { page in
            for ticket in page.map(\.record) where ticket.status == .valid {
                guard ticket.price.amount > 0, let type = types.first(where: { $0.id == ticket.type }),
                    type.terms(of: ticket).isRefundable(at: now)
                else { continue }
                prices[ticket.reservation, default: (ticket.buyer, 0)].sum += ticket.price.amount
            }
        }
        // Money refunded without tickets lowers what a buyer can claim.
        let claims = prices.sorted { $0.key < $1.key }
        let keys = claims.map { TicketKeys.reservation($0.key, of: $0.value.buyer) }
        var sum: Int64 = 0
        for (index, entry) in try await snapshot.entries(at: keys).enumerated() {
            guard let entry else { throw TransactionError.unreadable("a ticket has no reservation") }
            let reservation = try Stored<Reservation>(entry, at: keys[index].bytes).record
            sum += min(claims[index].value.sum, reservation.total.amount - reservation.refunded.amount)
        }
        return sum
    }
}
