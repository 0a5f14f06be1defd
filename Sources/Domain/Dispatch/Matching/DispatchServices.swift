import DomainAccounts
import DomainConfiguration
package import DomainCore
package import DomainPositions
package import KVStore

/// The services of organizations. Managers write them, and anyone may read those that an admin has not hidden, unless
/// their organization is suspended.
package struct DispatchServices: Sendable {
    private let matcher: Matcher
    var services: Services { matcher.services }

    init(_ matcher: Matcher) { self.matcher = matcher }

    // MARK: Writing

    /// - Throws: ``DomainError`` (`invalid`, `not-found`, `forbidden`), or a store error.
    package func create(
        _ details: DispatchService.Details,
        in organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        answer: (DispatchService) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try details.check()
        let id: DispatchServiceID = try await services.ids.mint()
        return try await Requests(services).run(key, .init(.dispatchService, id)) { txn in
            try await services.requireManager(user, of: organization, txn)
            try await txn.requireMayCreateServices(organization)
            let service = DispatchService(id, of: organization, details, at: try await txn.now())
            try await txn.insert(service)
            return answer(service)
        }
    }

    /// Changes a service. Existing requests keep their terms.
    ///
    /// - Throws: ``DomainError`` (`invalid`, `not-found`, `precondition-failed`), or a store error.
    package func change(
        _ id: DispatchServiceID,
        in organization: OrganizationID,
        seen version: Timestamp,
        by user: UserID,
        _ change: (inout DispatchService.Details) -> Void
    ) async throws -> Stored<DispatchService> {
        let committed = try await services.database.transact { txn in
            try await services.requireManager(user, of: organization, txn)
            let found = try await Self.find(id, in: organization, txn)
            guard found.version == version else { throw DomainError.stale }
            var service = found.record
            change(&service.details)
            try service.details.check()
            service.updatedAt = try await txn.now()
            try await txn.save(service, replacing: found.record)
            return service
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    /// Stops or resumes new requests, whatever the service's version. Repeating it changes nothing.
    ///
    /// - Throws: ``DomainError`` (`not-found`), or a store error.
    package func setPaused(
        _ isPaused: Bool,
        _ id: DispatchServiceID,
        in organization: OrganizationID,
        by user: UserID
    ) async throws {
        _ = try await services.database.transact { txn in
            try await services.requireManager(user, of: organization, txn)
            let old = try await Self.find(id, in: organization, txn).record
            guard old.details.isPaused != isPaused else { return }
            var service = old
            service.details.isPaused = isPaused
            service.updatedAt = try await txn.now()
            try await txn.save(service, replacing: old)
        }
    }

    // MARK: Reading

    /// Returns a service, even a hidden one. Checks no access.
    package func service(
        _ id: DispatchServiceID,
        in organization: OrganizationID
    ) async throws -> Stored<DispatchService> {
        try await Self.find(id, in: organization, services.database.snapshot())
    }

    /// Lists an organization's services, oldest first, including hidden ones. Checks no access. The list of an unknown
    /// organization is empty, so that it does not reveal which users exist.
    package func list(
        of organization: OrganizationID,
        _ page: PageRequest
    ) async throws(TransactionError) -> Page<Stored<DispatchService>> {
        let snapshot = try await services.database.snapshot()
        let list = MatchingKeys.services(of: organization)
        return try await snapshot.page(DispatchService.ofOrganization, under: list, page)
    }

    private static func find(
        _ id: DispatchServiceID,
        in organization: OrganizationID,
        _ view: some RecordView
    ) async throws -> Stored<DispatchService> {
        guard let found = try await view.dispatchService(id), found.record.organization == organization else {
            throw DomainError.notFound
        }
        return found
    }

    // MARK: By place

    /// Returns whether any service takes requests, in any zone. It reads only the first page of the index. If that page
    /// has no such service and more pages follow, it assumes that one exists.
    package func isAnyOffered() async throws -> Bool {
        let snapshot = try await services.database.snapshot()
        let page = try await snapshot.page(DispatchService.byCell, under: MatchingKeys.cells, PageRequest(limit: 100))
        var seen: Set<DispatchServiceID> = []
        for service in page.items.map(\.record) where !service.details.isPaused && seen.insert(service.id).inserted {
            if try await snapshot.isOffered(service, under: matcher.policy) { return true }
        }
        return page.next != nil
    }

    /// Lists the services that take requests and have a zone around a place, oldest first. Reserves nothing.
    package func nearby(
        _ place: GeoPoint,
        minutes: Int?,
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<NearbyService> {
        let snapshot = try await services.database.snapshot()
        let cursor = { (id: DispatchServiceID) in withUnsafeBytes(of: id.rawValue.bigEndian) { Array($0) } }
        let ids = try await listed(around: place, snapshot).filter {
            page.after?.lexicographicallyPrecedes(cursor($0)) ?? true
        }
        // Each service costs a search for associates.
        let limit = min(page.limit, PageRequest.usualLimit)
        let commission = matcher.settings[.dispatchCommission]
        var finder = matcher.finder(snapshot)
        var items: [NearbyService] = []
        var hasMore = false
        for start in stride(from: 0, to: ids.count, by: PageRequest.usualLimit) where !hasMore {
            let keys = ids[start...].prefix(PageRequest.usualLimit).map(MatchingKeys.service)
            let found: [Stored<DispatchService>] = try await snapshot.records(at: keys)
            for service in found.map(\.record) {
                guard !service.details.isPaused, let zone = service.zone(around: place),
                    try await snapshot.isOffered(service, under: matcher.policy)
                else { continue }
                hasMore = items.count == limit
                if hasMore { break }
                let search = AssociateSearch(
                    for: service,
                    in: zone,
                    at: place,
                    minutes: minutes,
                    by: user,
                    now: services.now
                )
                let free = try await finder.nearest(for: search, limit: MatchingLimits.countedAssociates)
                let prices = RequestTerms(service, in: zone, commissionBasisPoints: commission).prices
                items.append(NearbyService(service, zone, free: free.map(\.meters), prices.bill(minutes: minutes)))
            }
        }
        let places = items.map { cursor($0.service.id) }
        return Page(items: items, places: places, next: hasMore ? places.last : nil)
    }

    private func listed(around place: GeoPoint, _ snapshot: Snapshot) async throws -> [DispatchServiceID] {
        var ids: Set<DispatchServiceID> = []
        for range in ServiceCell.ranges(around: place) {
            var next: [UInt8]? = range.lower
            while let start = next {
                let page = try await snapshot.scan(KeyRange(start, range.upper), limit: PageRequest.limits.upperBound)
                for item in page.entries {
                    ids.insert(DispatchServiceID(try Stored<MatchingEntry>(item.entry, at: item.key).record.id))
                }
                next = page.next
            }
        }
        return ids.sorted()
    }
}

/// A service as it is offered at one place.
package struct NearbyService: Sendable {
    package let service: DispatchService
    package let zone: ServiceZone
    /// The number of free, qualified associates within the search radius, up to 10. Invited ones are not counted.
    package let free: Int
    /// The time that the nearest of them needs at 20 km/h, rounded up. Nil if nobody is free.
    package let arrivalMinutes: Int?
    package let estimate: OrderBill

    /// - Parameter free: The distances of the free associates in meters, nearest first.
    init(_ service: DispatchService, _ zone: ServiceZone, free: [Double], _ estimate: OrderBill) {
        self.service = service
        self.zone = zone
        self.free = free.count
        arrivalMinutes = free.first.map { TrackedPosition.minutes(toTravel: $0) }
        self.estimate = estimate
    }
}

extension RecordView {
    /// Returns false on the site of another charity, whose gateway account would receive the card payments.
    package func mayCreateServices(_ organization: OrganizationID) async throws -> Bool {
        guard let charity = try await siteCharity() else { return true }
        return charity == organization
    }

    /// - Throws: `forbidden`, or a store error.
    package func requireMayCreateServices(_ organization: OrganizationID) async throws {
        if try await mayCreateServices(organization) { return }
        throw DomainError(
            .forbidden,
            DomainError.forbidden.code,
            "This site belongs to one charity. Only its team can create services, and only for that charity."
        )
    }
}

extension Services {
    /// - Throws: `not-found` unless the user is a manager or an owner.
    func requireManager(_ user: UserID, of organization: OrganizationID, _ view: some RecordView) async throws {
        guard try await Organizations(self).mayOrganize(user, for: organization, in: view) else {
            throw DomainError.notFound
        }
    }
}
