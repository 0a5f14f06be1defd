import DomainCore

enum MatchingKeys {
    /// The bucket of the indexes that span all organizations.
    private static let shared = Bucket(0)

    /// A personal organization has the id of its user, so each list has its own number.
    enum List: UInt8 {
        case services = 1
        case associates = 2
        case requestsOfOrganization = 3
        case requestsOfUser = 4
        /// The requests that are scheduled or searching.
        case openRequestsOfUser = 5
        /// The organizations that a user has left, and that may not engage them again until the user allows it.
        case refusals = 6
        case unmatchedRequests = 7

        var pattern: TableDeclaration.KeyPattern { .byte(rawValue...rawValue, at: 8) }
    }

    static let cells = DomainKey(.serviceCells, in: shared)
    static let searches = DomainKey(.associateSearches, in: shared)
    /// The home of ``MatchingPass`` jobs.
    static let passHome = Home(of: shared)

    static func service(_ id: DispatchServiceID) -> DomainKey {
        DomainKey(.dispatchServices, in: Bucket(of: id)).appending(id)
    }

    static func services(of organization: OrganizationID) -> DomainKey { list(.services, of: organization) }

    static func associates(of organization: OrganizationID) -> DomainKey { list(.associates, of: organization) }

    static func requests(to organization: OrganizationID) -> DomainKey {
        list(.requestsOfOrganization, of: organization)
    }

    @Sendable static func requests(by user: UserID) -> DomainKey { list(.requestsOfUser, of: user) }

    static func openRequests(by user: UserID) -> DomainKey { list(.openRequestsOfUser, of: user) }

    /// The prefix of an organization's scheduled and searching requests, earliest start first.
    static func openRequests(to organization: OrganizationID) -> DomainKey {
        list(.unmatchedRequests, of: organization).appending(byte: 1)
    }

    /// The prefix of an organization's requests that found no associate, by the end of their search.
    static func unservedRequests(to organization: OrganizationID) -> DomainKey {
        list(.unmatchedRequests, of: organization).appending(byte: 2)
    }

    /// Returns a request's key in one of those two lists, or nil if it is in neither.
    static func unmatched(_ request: DispatchRequest) -> DomainKey? {
        let organization = request.terms.organization
        return switch request.status {
        case .scheduled, .searching:
            openRequests(to: organization).appending(request.neededAt.milliseconds).appending(request.id)
        case .noAssociate:
            unservedRequests(to: organization).appending(request.searchUntil.milliseconds).appending(request.id)
        case .matched, .cancelled: nil
        }
    }

    @Sendable static func refusals(by user: UserID) -> DomainKey { list(.refusals, of: user) }

    @Sendable static func associate(_ user: UserID) -> DomainKey { Table.associates.rows(of: user) }

    @Sendable static func engagements(of user: UserID) -> DomainKey { Table.engagements.rows(of: user) }

    static func engagement(of user: UserID, in organization: OrganizationID) -> DomainKey {
        engagements(of: user).appending(organization)
    }

    static func request(_ id: DispatchRequestID) -> DomainKey {
        DomainKey(.dispatchRequests, in: id.bucket).appending(id)
    }

    @Sendable static func offers(to user: UserID) -> DomainKey { Table.dispatchOffers.rows(of: user) }

    static func offer(_ id: DispatchOfferID, to user: UserID) -> DomainKey { offers(to: user).appendingNewestFirst(id) }

    static func search(of request: DispatchRequest) -> DomainKey {
        searches.appending(request.searchFrom.milliseconds).appending(request.id)
    }

    private static func list(_ list: List, of owner: some Identifier) -> DomainKey {
        DomainKey(.matchingLists, in: Bucket(of: owner)).appending(owner).appending(byte: list.rawValue)
    }
}

/// An index entry: the id of a service, an associate, a request or an organization.
struct MatchingEntry: Record {
    let id: UInt64
    var unknownFields = UnknownFields()

    init(_ id: some Identifier) { self.id = id.rawValue }

    init(from reader: inout RecordReader) throws(RecordError) { id = try reader.number(1) }

    func write(to writer: inout RecordWriter) { writer.number(1, id) }
}
