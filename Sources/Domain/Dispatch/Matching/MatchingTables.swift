package import DomainCore
import KVStore

extension Table {
    static let dispatchServices = Table(0xD4)
    static let matchingLists = Table(0xD5)
    static let serviceCells = Table(0xD6)
    static let associates = Table(0xD7)
    static let engagements = Table(0xD8)
    static let dispatchRequests = Table(0xD9)
    static let dispatchOffers = Table(0xDA)
    static let associateSearches = Table(0xDB)
}

extension MatchingPart {
    static let tables: [any DeclaredTables] = [
        DispatchService.table, Engagement.table, DispatchRequest.table,
        TableDeclaration(
            .associates,
            "associates",
            key: "user",
            value: .record(Associate.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .dispatchOffers,
            "dispatch-offers",
            key: "associate │ newest offer first",
            value: .record(DispatchOffer.self),
            personalData: .deleted
        ),
        TableDeclaration(
            .matchingLists,
            "refused-organizations",
            key: "user │ 6 │ organization",
            value: .record(MatchingEntry.self),
            personalData: .erased("deleted"),
            where: MatchingKeys.List.refusals.pattern
        ),
    ]
}

extension DispatchService: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .dispatchServices,
            "dispatch-services",
            key: "service",
            value: .record(Self.self),
            personalData: .erased("those of a personal organization lose their name and zones")
        ),
        indexes: [ofOrganization, byCell],
        key: { MatchingKeys.service($0.id) }
    )

    static let ofOrganization = TableIndex<Self>(
        .matchingLists,
        "dispatch-services-of-organizations",
        key: "organization │ 1 │ service",
        value: .record(MatchingEntry.self),
        where: MatchingKeys.List.services.pattern,
        entries: { [IndexEntry(MatchingKeys.services(of: $0.organization).appending($0.id), MatchingEntry($0.id))] },
        record: key(listedBy:)
    )

    static let byCell = TableIndex<Self>(
        .serviceCells,
        "dispatch-services-by-cell",
        key: "row │ column │ service",
        value: .record(MatchingEntry.self),
        entries: { service in ServiceCell.keys(of: service).map { IndexEntry($0, MatchingEntry(service.id)) } },
        record: key(listedBy:)
    )

    private static func key(listedBy entry: ScannedEntry) throws -> DomainKey {
        MatchingKeys.service(DispatchServiceID(try entry.record(MatchingEntry.self).id))
    }
}

extension Engagement: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .engagements,
            "engagements",
            key: "user │ organization",
            value: .record(Self.self),
            personalData: .erased("deleted, as are those of the personal organization"),
            references: { MatchingKeys.associate(try $0.record(Self.self).user) }
        ),
        indexes: [ofOrganization],
        key: { MatchingKeys.engagement(of: $0.user, in: $0.organization) }
    )

    static let ofOrganization = TableIndex<Self>(
        .matchingLists,
        "associates-of-organizations",
        key: "organization │ 2 │ user",
        value: .record(MatchingEntry.self),
        where: MatchingKeys.List.associates.pattern,
        entries: {
            [IndexEntry(MatchingKeys.associates(of: $0.organization).appending($0.user), MatchingEntry($0.user))]
        },
        record: { try MatchingKeys.engagement(of: UserID($0.number(at: 9)), in: OrganizationID($0.number(at: 0))) }
    )
}

extension DispatchRequest: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .dispatchRequests,
            "dispatch-requests",
            key: "request",
            value: .record(Self.self),
            personalData: .erased("ended, and without place, address, skills, recipient, phone number and note")
        ),
        indexes: [ofOrganization, ofUser, openOfUser, unmatched, searches],
        timers: [timer],
        key: { MatchingKeys.request($0.id) }
    )

    static let ofOrganization = TableIndex<Self>(
        .matchingLists,
        "dispatch-requests-of-organizations",
        key: "organization │ 3 │ newest request first",
        value: .record(MatchingEntry.self),
        where: MatchingKeys.List.requestsOfOrganization.pattern,
        entries: { $0.entries(at: MatchingKeys.requests(to: $0.terms.organization).appendingNewestFirst($0.id)) },
        record: key(listedBy:)
    )

    static let ofUser = TableIndex<Self>(
        .matchingLists,
        "dispatch-requests-of-users",
        key: "user │ 4 │ newest request first",
        value: .record(MatchingEntry.self),
        where: MatchingKeys.List.requestsOfUser.pattern,
        entries: { $0.entries(at: MatchingKeys.requests(by: $0.requester).appendingNewestFirst($0.id)) },
        record: key(listedBy:)
    )

    static let openOfUser = TableIndex<Self>(
        .matchingLists,
        "open-dispatch-requests",
        key: "user │ 5 │ request",
        value: .record(MatchingEntry.self),
        where: MatchingKeys.List.openRequestsOfUser.pattern,
        entries: { request in
            // A caller's request counts against the limit of the manager who entered it.
            let list = MatchingKeys.openRequests(by: request.details.enteredBy ?? request.requester)
            return request.isOpen ? request.entries(at: list.appending(request.id)) : []
        },
        record: key(listedBy:)
    )

    static let unmatched = TableIndex<Self>(
        .matchingLists,
        "unmatched-dispatch-requests",
        key: "organization │ 7 │ open or unserved │ time │ request",
        value: .record(MatchingEntry.self),
        where: MatchingKeys.List.unmatchedRequests.pattern,
        backfill: .unmatchedRequests,
        entries: { request in MatchingKeys.unmatched(request).map(request.entries(at:)) ?? [] },
        record: key(listedBy:)
    )

    static let searches = TableIndex<Self>(
        .associateSearches,
        "associate-searches",
        key: "start of the search │ request",
        value: .record(AssociateSearch.self),
        entries: { request in AssociateSearch(request).map { [IndexEntry(MatchingKeys.search(of: request), $0)] } ?? []
        },
        record: { MatchingKeys.request(DispatchRequestID(try $0.number(at: 8))) }
    )

    private func entries(at key: DomainKey) -> [IndexEntry] { [IndexEntry(key, MatchingEntry(id))] }

    private static func key(listedBy entry: ScannedEntry) throws -> DomainKey {
        MatchingKeys.request(DispatchRequestID(try entry.record(MatchingEntry.self).id))
    }
}
