package import DomainCore

/// What going live copies from a rehearsal: the events, without the totals of their test money.
extension EventsCapability: CarryOverProvider {
    package static var carriedTables: [CarriedTable] {
        let events = CarriedTable("events") { row, live in
            var event: Event = try row.record()
            event.withdrawnDate = nil
            live.put(event, from: row)
        }
        return [events] + CarriedTable.unchanged("open-causes", "cause-homes", "event-pictures", "retired-slugs")
            + CarriedTable.unchanged("organizer-approvals", "event-index-state", "used-slices")
    }

    package static let droppedTables = ["donation-counts", "offline-gift-totals"]
}
