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
    /// For each event, the hashes of the word entries that it needs minus those that it has; absent if that is zero.
    /// Looking up each of the many entries would cost a read.
    private var wordSums: [EventID: Int] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation] {
        switch item.table {
        case .eventIndexProgress:
            isComplete = try item.record(EventIndex.Progress.self).isComplete
            return []
        case .events:
            let event: Event = try item.record()
            add(EventWords(event.details).keys(of: event.id).reduce(0) { $0 &+ $1.bytes.hashValue }, to: event.id)
            return Self.listings(of: event).map { [gaps] key in
                Expectation("event-index", key) { entry in
                    if entry == nil { (gaps.count, gaps.first) = (gaps.count + 1, gaps.first ?? event.id) }
                    return nil
                }
            }
        case .eventWords:
            guard let entry = EventWords.parse(item.keyBytes) else { throw RecordError("a word entry names no event") }
            add(0 &- item.keyBytes.hashValue, to: EventID(~entry.place))
            return []
        case .eventsOfOrganizations, .openEvents:
            let id = try item.record(EventListing.self).id
            return [
                Expectation("event-index", EventKeys.event(id), "event \(id), which is indexed,") { (event: Event) in
                    Self.listings(of: event).contains { (try? item.require($0)) != nil }
                }
            ]
        default: return []
        }
    }

    private static func listings(of event: Event) -> [DomainKey] {
        [EventIndex.organizationKey(of: event)] + OpenEvents.keys(of: event)
    }

    private mutating func add(_ hash: Int, to event: EventID) {
        let sum = wordSums[event, default: 0] &+ hash
        wordSums[event] = sum == 0 ? nil : sum
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        for (event, sum) in later.wordSums.sorted(by: { $0.key < $1.key }) { add(sum, to: event) }
        isComplete = isComplete || later.isComplete
        (gaps.count, gaps.first) = (gaps.count + later.gaps.count, gaps.first ?? later.gaps.first)
    }

    func conclude(_ report: inout VerificationReport) {
        if isComplete, let first = wordSums.keys.min() {
            report.breach("event-words", "the word index is wrong for \(wordSums.count) events, the first is \(first)")
        }
        guard isComplete, let first = gaps.first else { return }
        report.breach("event-index", "the indexes of events lack \(gaps.count) entries, the first for event \(first)")
    }
}
