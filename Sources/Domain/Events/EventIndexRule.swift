internal import DomainCore
internal import KVStore

/// Checks that each index entry matches its event, and that a complete index lacks no event.
struct EventIndexRule: GlobalVerificationRule {
    /// Collects the results of lookups, which may precede the progress record in the scan.
    private final class Gaps {
        var count = 0
        var first: EventID?
    }

    private let gaps = Gaps()
    private var isComplete = false

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation] {
        switch item.table {
        case .eventIndexProgress:
            isComplete = try item.record(EventIndex.Progress.self).isComplete
            return []
        case .events:
            let event: Event = try item.record()
            return EventIndex.keys(of: event).map { [gaps] key in
                Expectation("event-index", key) { entry in
                    if entry == nil { (gaps.count, gaps.first) = (gaps.count + 1, gaps.first ?? event.id) }
                    return nil
                }
            }
        case .eventsOfOrganizations, .eventsByStart:
            let id = try item.record(EventListing.self).id
            return [
                Expectation("event-index", EventKeys.event(id), "event \(id), which is indexed,") { (event: Event) in
                    EventIndex.keys(of: event).contains { (try? item.require($0)) != nil }
                }
            ]
        default: return []
        }
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        isComplete = isComplete || later.isComplete
        (gaps.count, gaps.first) = (gaps.count + later.gaps.count, gaps.first ?? later.gaps.first)
    }

    func conclude(_ report: inout VerificationReport) {
        guard isComplete, let first = gaps.first else { return }
        report.breach("event-index", "the indexes of events lack \(gaps.count) entries, the first for event \(first)")
    }
}
