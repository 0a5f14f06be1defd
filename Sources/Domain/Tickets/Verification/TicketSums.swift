import DomainCore
import KVStore

/// The verification rule that sums held and sold places, and compares the sums with the counters.
///
/// Reservations are stored with their users and counters with their events, so the sums per type and event are kept
/// until the end of the scan. Per-user sums are kept only until the end of the user's bucket.
struct TicketSums: GlobalVerificationRule {
    private struct Places {
        var size = TicketSales.unlimited
        var blocked: Int64 = 0
        var counters: [UInt8: Int64] = [:]
        var held: Int64 = 0
        var sold: Int64 = 0
        /// Whether the event has a waitlist and may therefore have returned places. Nil for a ticket type.
        var hasWaitlist: Bool?

        subscript(_ count: PlaceCount) -> Int64 { counters[count.rawValue] ?? 0 }

        /// Merges the sums of two parts of the scan. Only the part that has seen the event's own bucket has a size,
        /// counters and a waitlist.
        func adding(_ other: Places) -> Places {
            var sum = self
            if other.size != TicketSales.unlimited { sum.size = other.size }
            sum.blocked += other.blocked
            sum.counters.merge(other.counters, uniquingKeysWith: +)
            sum.held += other.held
            sum.sold += other.sold
            sum.hasWaitlist = other.hasWaitlist ?? hasWaitlist
            return sum
        }
    }

    private struct Owner: Hashable {
        let user: UserID
        let type: TicketTypeID
    }

    private var types: [TicketTypeID: Places] = [:]
    private var events: [EventID: Places] = [:]
    private var bucket: Bucket?
    /// The counters for the limit per user. `owned` has the places of the users' reservations, which must equal them.
    private var counted: [Owner: Int64] = [:]
    private var owned: [Owner: Int64] = [:]
    /// The counters of promo codes. `promoUses` has the sums over the reservations, which must equal them.
    private var promoCounts: [TicketRecord.PromoUse: Int64] = [:]
    private var promoUses: [TicketRecord.PromoUse: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard let record = try TicketRecord(item) else { return try TicketRecord.references(item) }
        if item.bucket != bucket {
            compareUsers(&report)
            bucket = item.bucket
        }
        if case .ticket = record { report.counts.tickets += 1 }
        add(record, &report)
        return record.expectations
    }

    private mutating func add(_ record: TicketRecord, _ report: inout VerificationReport) {
        switch record {
        case .sales(let sales):
            events[sales.event, default: Places()].size = sales.capacity ?? TicketSales.unlimited
            events[sales.event, default: Places()].hasWaitlist = sales.hasWaitlist
        case .type(let type):
            types[type.id, default: Places()].size = type.details.sizeInPlaces
            types[type.id, default: Places()].blocked = type.details.blockedPlaces
            events[type.event, default: Places()].blocked += type.details.blockedPlaces
        case .places(let event, let type, let count, let value):
            if value < 0 { report.breach("places", "event \(event) has \(value) places in a counter") }
            if let type {
                types[type, default: Places()].counters[count.rawValue] = value
            } else {
                events[event, default: Places()].counters[count.rawValue] = value
            }
        case .reservation(let reservation):
            report.counts.reservations += 1
            take(reservation, &report)
        case .promoUse(let use, let count): promoCounts[use] = count
        case .ticket(let ticket) where ticket.takesPlace:
            types[ticket.type, default: Places()].sold += 1
            events[ticket.event, default: Places()].sold += 1
        case .placesOfUser(let user, let type, let value): counted[Owner(user: user, type: type)] = value
        default: return
        }
    }

    private mutating func take(_ reservation: Reservation, _ report: inout VerificationReport) {
        if reservation.refunded.amount > reservation.total.amount {
            report.breach(
                "refund",
                "reservation \(reservation.id) cost \(reservation.total), refunded \(reservation.refunded)"
            )
        }
        guard reservation.isHeld || reservation.isSold else { return }
        for (type, count) in reservation.isHeld ? reservation.placesByType : reservation.ownedPlaces {
            if reservation.countsForHolder {
                owned[Owner(user: reservation.holder, type: type), default: 0] += count
            }
            guard reservation.isHeld else { continue }
            types[type, default: Places()].held += count
            events[reservation.event, default: Places()].held += count
        }
        guard let code = reservation.promoCode else { return }
        for (count, value) in [(PromoCount.discount, reservation.discount), (.tickets, reservation.discountedPlaces)] {
            let use = TicketRecord.PromoUse(event: reservation.event, code: code, count: count.rawValue)
            promoUses[use, default: 0] += value
        }
    }

    mutating func finish(_ report: inout VerificationReport) { compareUsers(&report) }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        types.merge(later.types) { $0.adding($1) }
        events.merge(later.events) { $0.adding($1) }
        promoCounts.merge(later.promoCounts, uniquingKeysWith: +)
        promoUses.merge(later.promoUses, uniquingKeysWith: +)
    }

    func conclude(_ report: inout VerificationReport) {
        for (id, places) in types.sorted(by: { $0.key < $1.key }) {
            if places.sold != places[.sold] {
                let detail = "ticket type \(id) counts \(places[.sold]) sold places, and has \(places.sold) tickets"
                report.breach("places", detail)
            }
            compare(places, "ticket type \(id)", &report)
        }
        for (id, places) in events.sorted(by: { $0.key < $1.key }) {
            compare(places, "event \(id)", &report)
            if places[.returned] != 0, places.hasWaitlist == false {
                report.breach("places", "event \(id) keeps \(places[.returned]) places without a waitlist")
            }
        }
        for use in Set(promoCounts.keys).union(promoUses.keys).sorted(by: { $0.code < $1.code }) {
            let count = promoCounts[use] ?? 0
            let sum = promoUses[use] ?? 0
            guard count != sum else { continue }
            report.breach(
                "promo-code",
                "code \(use.code) of event \(use.event) counts \(count), reservations have \(sum)"
            )
        }
    }

    private func compare(_ places: Places, _ label: String, _ report: inout VerificationReport) {
        let held = places.size - places.blocked - places[.returned] - places[.free] - places.sold
        guard held != places.held else { return }
        report.breach("places", "\(label) counts \(held) held places, its reservations have \(places.held)")
    }

    private mutating func compareUsers(_ report: inout VerificationReport) {
        let owners = Set(counted.keys).union(owned.keys).sorted { ($0.user, $0.type) < ($1.user, $1.type) }
        for owner in owners {
            let count = counted[owner] ?? 0
            let sum = owned[owner] ?? 0
            guard count != sum else { continue }
            let detail = "user \(owner.user) counts \(count) places of ticket type \(owner.type), and has \(sum)"
            report.breach("places-of-user", detail)
        }
        counted = [:]
        owned = [:]
    }
}
