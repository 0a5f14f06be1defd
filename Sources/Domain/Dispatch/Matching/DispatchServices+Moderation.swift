package import DomainAccounts
package import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

extension DispatchServices {
    // MARK: The public's view

    /// - Throws: `not-found`, also if the service is hidden or its organization suspended; or a store error.
    package func publicService(
        _ id: DispatchServiceID,
        in organization: OrganizationID? = nil
    ) async throws -> Stored<DispatchService> {
        let snapshot = try await services.database.snapshot()
        guard let found = try await snapshot.dispatchService(id), try await snapshot.isPublic(found.record),
            organization == nil || organization == found.record.organization
        else { throw DomainError.notFound }
        return found
    }

    /// Lists an organization's services without the hidden ones. An organization has none while it is *suspended*: it
    /// is hidden, or all of its managers and owners are blocked.
    package func publicServices(
        of organization: OrganizationID,
        _ page: PageRequest
    ) async throws -> Page<Stored<DispatchService>> {
        if try await services.database.snapshot().isSuspended(organization) {
            return Page(items: [], places: [], next: nil)
        }
        return try await page.select(
            where: { !$0.record.isHidden },
            in: { part throws(TransactionError) in try await list(of: organization, part) }
        )
    }

    // MARK: Admins

    /// Lists the services of all organizations, by place. A page may be short although more follow.
    ///
    /// - Throws: `forbidden`, or a store error.
    package func all(for actor: Actor, _ page: PageRequest) async throws -> Page<DispatchService> {
        try actor.require(.admin)
        let cells = MatchingKeys.cells
        let found = try await services.database.snapshot().page(DispatchService.byCell, under: cells, page)
        // A service has an entry in each of its cells.
        let first = zip(found.items.map(\.record), found.places).filter { service, cursor in
            ServiceCell.keys(of: service).first.map { cells.place(of: $0.bytes) } == cursor
        }
        return Page(items: first.map(\.0), places: first.map(\.1), next: found.next)
    }

    /// Hides a service, or shows it again. After hiding, a rights sweep ends its orders and bookings, and bills any
    /// work that has started. Showing the service does not restore them. Repeating it changes nothing.
    ///
    /// - Throws: ``DomainError`` (`forbidden`, `not-found`), or a store error.
    package func setHidden(_ isHidden: Bool, _ id: DispatchServiceID, by actor: Actor) async throws -> DispatchService {
        try actor.require(.admin)
        return try await services.database.transact { txn in
            guard let old = try await txn.dispatchService(id)?.record else { throw DomainError.notFound }
            guard old.isHidden != isHidden else { return old }
            var service = old
            service.isHidden = isHidden
            try await txn.save(service, replacing: old)
            guard isHidden else { return service }
            let now = try await txn.now()
            try await txn.sweepRights(of: .organization(service.organization), at: now)
            try await txn.notifyOwners(
                of: service.organization,
                ManagerNotices.serviceHidden,
                about: NoticeSubject("dispatch-services", service.organization.rawValue),
                facts: [NoticeArgument("service", .text(service.details.name))],
                at: now
            )
            return service
        }.value
    }
}

extension RecordView {
    fileprivate func isPublic(_ service: DispatchService) async throws -> Bool {
        if service.isHidden { return false }
        return try await !isSuspended(service.organization)
    }

    /// Returns whether moderation allows a service to be listed and requested.
    func isOffered(_ service: DispatchService, under policy: SecurityPolicy) async throws -> Bool {
        if policy.listsApprovedOnly, try await !isApproved(service.organization) { return false }
        return try await isPublic(service)
    }

    /// Returns whether an order may begin between a request and an associate.
    func mayServe(_ request: DispatchRequest, _ associate: UserID) async throws -> Bool {
        // An erasure withdraws offers only after its first commit, and must not meet a new order.
        // A personal organization has its owner's id.
        let parties = [associate, request.requester, UserID(request.terms.organization.rawValue)]
        for party in parties where try await isErased(party) { return false }
        return try await !isBarred(request.terms, for: request.requester, servedBy: associate)
    }

    /// Returns whether a request or an order must end, because a party is blocked or the service is no longer public.
    func isBarred(_ terms: RequestTerms, for requester: UserID, servedBy associate: UserID? = nil) async throws -> Bool
    {
        for user in [requester, associate].compactMap(\.self) where try await isBlocked(user) { return true }
        guard let service = try await dispatchService(terms.service)?.record else { return true }
        return try await !isPublic(service)
    }
}
