import DomainAccounts
package import DomainCore

extension Table {
    package static let events = Table(0x2A)
    static let openCauses = Table(0x2B)
    static let eventList = Table(0x2C)
    package static let giftCounts = Table(0x2D)
    package static let causeHomes = Table(0x37)
    package static let organizerNews = Table(0x59)
    static let eventSlugs = Table(0x7B)
    static let eventPictures = Table(0x7C)
    static let eventWords = Table(0x8B)
    static let eventsOfOrganizations = Table(0xC8)
    static let openEvents = Table(0xC9)
    static let eventIndexProgress = Table(0xCA)
    package static let offlineTotals = Table(0xEC)
    static let retiredSlugs = Table.extended(71)
}

extension EventsCapability {
    package static let tables: [any DeclaredTables] = [
        Event.table,
        // Not an index: the markers depend on both the event and its homes.
        TableDeclaration(
            .openCauses,
            "open-causes",
            key: "event │ currency",
            value: .bytes("1, while the event accepts donations"),
            personalData: .none
        ),
        TableDeclaration(
            .offlineTotals,
            "offline-gift-totals",
            key: "event │ sum or count",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(.giftCounts, "donation-counts", key: "event", value: .counter, personalData: .none),
        TableDeclaration(
            .causeHomes,
            "cause-homes",
            key: "event",
            value: .record(CauseHomes.self),
            personalData: .none
        ),
        TableDeclaration(
            .organizerApprovals,
            "organizer-approvals",
            key: "organization",
            value: .record(OrganizerApproval.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .retiredSlugs,
            "retired-slugs",
            key: "hash of a slug",
            value: .bytes("1"),
            personalData: .retained("a hash, so that an old poster never leads to a stranger's event")
        ),
        TableDeclaration(
            .eventPictures,
            "event-pictures",
            key: "event │ size",
            value: .record(PictureContent.self),
            personalData: .erased("a personal event loses its picture")
        ),
        TableDeclaration(
            .eventIndexProgress,
            "event-index-state",
            key: "",
            value: .bytes("whether the backfill is complete"),
            personalData: .none
        ),
    ]
}

extension Event: TableRecord {
    package static let table = RecordTable<Event>(
        TableDeclaration(
            .events,
            "events",
            key: "event",
            value: .record(Event.self),
            personalData: .erased("public; a personal event is closed, and keeps its name but not its description")
        ),
        indexes: [newestFirst, bySlug, byOrganization, openLists, byWord]
    ) { EventKeys.event($0.id) }

    static let newestFirst = list(.eventList, "event-list", key: "newest event first") { [EventKeys.listing($0.id)] }

    static let bySlug = list(.eventSlugs, "event-slugs", key: "slug") { $0.slugs.map(EventSlug.key) }

    static let byOrganization = list(
        .eventsOfOrganizations,
        "events-of-organizations",
        key: "organization │ newest event first",
        backfill: indexBackfill
    ) { [EventKeys.events(of: $0.organizationID).appendingNewestFirst($0.id)] }

    static let openLists = list(
        .openEvents,
        "open-events",
        key: "organization or 0 │ list │ currency or time │ event",
        backfill: indexBackfill
    ) { OpenEvents.keys(of: $0) }

    static let byWord = TableIndex<Event>(
        .eventWords,
        "event-words",
        key: "term │ whether it is cut │ newest event first",
        backfill: indexBackfill,
        entries: { $0.details.searchTerms.entries(in: EventKeys.words, position: ~$0.id.rawValue) },
        record: { entry in
            var key = entry.key
            return EventKeys.event(EventID(~(try key.wordPosition())))
        }
    )

    private static func list(
        _ table: Table,
        _ name: String,
        key layout: String,
        backfill: Backfill? = nil,
        keys: @escaping @Sendable (Event) -> [DomainKey]
    ) -> TableIndex<Event> {
        TableIndex(
            table,
            name,
            key: layout,
            value: .record(EventListing.self),
            backfill: backfill,
            entries: { event in keys(event).map { IndexEntry($0, EventListing(event.id)) } },
            record: { EventKeys.event(try $0.record(EventListing.self).id) }
        )
    }
}

extension EventDetails {
    var searchTerms: SearchTerms { SearchTerms(names: [name, location], texts: [description]) }
}
