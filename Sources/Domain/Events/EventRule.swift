import DomainAccounts
import DomainCore
import DomainLedger

/// Checks that exactly the open events that are not hidden have open-cause markers, one in each of their homes. A draft
/// counts as hidden.
struct EventRule: VerificationRule {
    /// The events of the current bucket. The list of an event's homes follows the event in the same bucket.
    private var events: [EventID: Event] = [:]
    private var bucket: Bucket?

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        var reader = item.key
        switch item.table {
        case .events:
            let event: Event = try item.record()
            report.counts.events += 1
            if bucket != item.bucket { events = [:] }
            bucket = item.bucket
            events[event.id] = event
            return Self.of(event)
        case .causeHomes: return markers(of: EventID(try reader.number()), in: try item.record())
        case .openCauses:
            let id = try EventKeys.event(&reader)
            let currency = try reader.currency()
            let open = Expectation("open-cause", EventKeys.event(id), "event \(id), which accepts donations,") {
                (event: Event) in event.acceptsDonations && event.currency == currency
            }
            return [open] + Self.isHome(item.bucket, of: id)
        case .organizerApprovals:
            try item.require(OrganizerApproval.key(try item.record(OrganizerApproval.self).organization))
            return []
        case .balances:
            guard case .cause(let event) = try LedgerKeys.account(&reader) else { return [] }
            return Self.isHome(item.bucket, of: event)
        default: return nil
        }
    }

    private func markers(of id: EventID, in homes: CauseHomes) -> [Expectation] {
        guard let event = events[id] else {
            return [
                Expectation("cause-homes", EventKeys.event(id), "event \(id), which has homes,") { (_: Event) in true }
            ]
        }
        let slices = homes.all.filter { $0.slice != nil }.map { slice in
            Expectation("cause-homes", UsedSlices.key(slice)) { $0 == nil ? "slice \(slice.code) is not listed" : nil }
        }
        let markers = homes.all.filter { $0 != Home(of: id) }.map { home in
            let key = EventKeys.openCause(id, event.currency, in: home)
            let name = "the open-cause marker of event \(id), which is \(event.status.name), in home \(home.code)"
            guard event.acceptsDonations else { return Expectation("open-cause", nothingAt: key, name) }
            return Expectation("open-cause", key) { $0 == nil ? "\(name) is missing" : nil }
        }
        return slices + markers
    }

    /// Expects the event's ``CauseHomes`` to list the home of `bucket`, unless that is the event's own home.
    private static func isHome(_ bucket: Bucket, of event: EventID) -> [Expectation] {
        let home = Home(moving: Bucket(of: event), to: bucket)
        if home == Home(of: event) { return [] }
        let label = "the list of homes of event \(event), which has something in home \(home.code),"
        let key = EventKeys.homes(event)
        return [Expectation("cause-homes", key, label) { (homes: CauseHomes) in homes.contains(home) }]
    }

    private static func of(_ event: Event) -> [Expectation] {
        let open = EventKeys.openCause(event.id, event.currency)
        guard event.acceptsDonations else {
            let label = "the open-cause marker of event \(event.id), which is \(event.status.name),"
            return [Expectation("open-cause", nothingAt: open, label)]
        }
        return [
            Expectation("open-cause", open) {
                $0 == nil ? "the open-cause marker of event \(event.id) is missing" : nil
            }
        ]
    }
}
