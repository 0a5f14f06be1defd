import DomainAccounts
package import DomainCore
import DomainPositions
package import KVStore

/// Engages associates, and keeps their shifts.
package struct Associates: Sendable {
    private let matcher: Matcher
    private let context: DispatchContext
    private var services: Services { matcher.services }

    init(_ matcher: Matcher, _ context: DispatchContext) {
        self.matcher = matcher
        self.context = context
    }

    // MARK: Engagements

    /// Engages a user, or replaces their skills and zones. Until they accept the engagement they are *invited*: they
    /// get no assignments, but automatic offers while they are on shift. One shift counts for all organizations.
    ///
    /// - Parameter zones: Names of zones, or nil for all.
    /// - Throws: ``DomainError`` (`invalid`, `not-found`, `unknown-user`, `engagement-refused`,
    ///   `organization-hidden`), or a store error.
    package func engage(
        _ user: UserID,
        in organization: OrganizationID,
        skills: [String],
        zones: [String]?,
        by manager: UserID
    ) async throws -> EngagedAssociate {
        try Engagement.check(skills: skills, zones: zones)
        return try await services.database.transact { txn in
            try await services.requireManager(manager, of: organization, txn)
            try await txn.requireNotHidden(organization)
            guard try await txn.account(user) != nil, try await !txn.isErased(user) else {
                throw DomainError(.absent, "unknown-user", "There is no such user.")
            }
            let now = try await txn.now()
            let refusal = MatchingKeys.refusals(by: user).appending(organization)
            if try await txn.get(refusal.bytes) != nil {
                guard manager == user else { throw DomainError.engagementRefused }
                txn.delete(refusal)
            }
            let old = try await txn.engagement(of: user, in: organization)
            let since = old?.createdAt ?? now
            var engagement = Engagement(user, in: organization, skills: skills, zones: zones, since: since)
            engagement.isAccepted = old?.isAccepted == true || manager == user
            engagement.invitedBy = old?.invitedBy ?? manager
            if old == nil, manager != user {
                try await services.recordSensitive(
                    .associateEngaged,
                    by: manager,
                    for: organization,
                    subject: user.rawValue,
                    in: txn
                )
                try await txn.announce(.engaged, engagement, by: manager)
            }
            try await txn.save(engagement, replacing: old)
            let associate = try await txn.associate(user)?.record
            if associate == nil { txn.put(Associate(user), at: MatchingKeys.associate(user)) }
            return engaged(engagement, associate ?? Associate(user))
        }.value
    }

    /// Ends an engagement, if there is one. The organization's offer, assignments and ongoing order end with it. Work
    /// that has started is billed.
    ///
    /// - Parameter caller: A manager, or the associate. An associate who leaves cannot be engaged by that organization
    ///   again until they allow it.
    /// - Throws: `not-found`, or a store error.
    package func dismiss(_ user: UserID, from organization: OrganizationID, by caller: UserID) async throws {
        let request = try await services.database.transact { txn in
            txn.allowDiskReserve()
            if caller != user {
                try await services.requireManager(caller, of: organization, txn)
            } else if try await txn.engagement(of: user, in: organization) != nil {
                txn.put(MatchingEntry(organization), at: MatchingKeys.refusals(by: user).appending(organization))
            }
            if let id = try await txn.associate(user)?.record.order, let order = try await txn.order(id)?.record,
                order.organization == organization
            {
                try await OrderEditor.withdraw(order, by: caller, context, in: txn)
            }
            return try await Self.dismiss(user, from: organization, by: caller, in: txn)
        }.value
        if let request { await matcher.follow(request: request, associate: user) }
    }

    /// Lets an organization that a user has left engage them again. It does not restore the engagement.
    package func allow(_ organization: OrganizationID, by user: UserID) async throws {
        let refusal = MatchingKeys.refusals(by: user).appending(organization)
        _ = try await services.database.transact { txn in
            if try await txn.get(refusal.bytes) != nil { txn.delete(refusal) }
        }
    }

    /// Returns the organizations that a user has left and not allowed again.
    package func refusals(by user: UserID) async throws -> [OrganizationID] {
        let snapshot = try await services.database.snapshot()
        let entries = try await snapshot.allRecords(MatchingEntry.self, under: MatchingKeys.refusals(by: user))
        return entries.map { OrganizationID($0.record.id) }
    }

    /// - Returns: The request whose offer was withdrawn.
    @discardableResult
    static func dismiss(
        _ user: UserID,
        from organization: OrganizationID,
        by actor: UserID? = nil,
        in txn: Transaction
    ) async throws -> DispatchRequestID? {
        guard let engagement = try await txn.engagement(of: user, in: organization) else { return nil }
        try await txn.remove(engagement)
        if actor != user {
            try await txn.announce(.dismissed, engagement, by: actor)
        } else if engagement.isAccepted {
            try await txn.announce(.left, engagement, by: actor)
        }
        try await txn.dropAssignments(of: user, in: organization, by: actor)
        guard let offer = try await txn.openOffer(to: user) else { return nil }
        var editor = try await DispatchRequestEditor(offer.request, in: txn)
        guard editor.request.terms.organization == organization else { return nil }
        try await editor.endOffer(as: .withdrawn)
        try await editor.save(nextPass: .fallback)
        return offer.request
    }

    /// Lists an organization's associates by id.
    package func list(
        of organization: OrganizationID,
        for manager: UserID,
        _ page: PageRequest
    ) async throws -> Page<EngagedAssociate> {
        let snapshot = try await services.database.snapshot()
        try await services.requireManager(manager, of: organization, snapshot)
        let list = MatchingKeys.associates(of: organization)
        let found = try await snapshot.page(Engagement.ofOrganization, under: list, page)
        let users = found.items.map(\.record.user)
        let associates: [Stored<Associate>] = try await snapshot.records(at: users.map(MatchingKeys.associate))
        let items = zip(found.items, associates).map { engaged($0.record, $1.record) }
        return Page(items: items, places: found.places, next: found.next)
    }

    /// Only a user who is on shift is shown as reachable.
    private func engaged(_ engagement: Engagement, _ associate: Associate) -> EngagedAssociate {
        let isOnline = engagement.discloseAvailability(associate.isOnline) ?? false
        return EngagedAssociate(
            engagement: engagement,
            isOnline: isOnline,
            isReachable: isOnline && isReachable(associate.user)
        )
    }

    // MARK: Shifts

    /// Begins or ends a shift. Ending it declines an open offer, but an order goes on. Beginning it accepts the user's
    /// engagement, if they have only one.
    ///
    /// - Throws: `not-found` if the user is not an associate, or a store error.
    package func setShift(online isOnline: Bool, of user: UserID) async throws -> AssociateStatus {
        let declined = try await services.database.transact { txn -> DispatchRequestID? in
            var declined: DispatchRequestID?
            if !isOnline, let offer = try await txn.openOffer(to: user) {
                var editor = try await DispatchRequestEditor(offer.request, in: txn)
                try await editor.endOffer(as: offer.status(at: editor.now) == .open ? .declined : .expired)
                try await editor.save(nextPass: .fallback)
                declined = offer.request
            }
            guard var associate = try await txn.associate(user)?.record else { throw DomainError.notFound }
            guard associate.isOnline != isOnline else { return declined }
            if isOnline { try await txn.acceptOnlyEngagement(of: user) }
            associate.isOnline = isOnline
            associate.expiries = 0
            txn.put(associate, at: MatchingKeys.associate(user))
            return declined
        }.value
        if isOnline { await matcher.follow(associate: user) }
        if let declined { await matcher.follow(request: declined) }
        do { return try await status(of: user) } catch is TransactionError {
            // Any other store error would tell the associate that the request had no effect.
            throw TransactionError.unknown
        }
    }

    /// - Throws: `not-found` if no organization has ever engaged the user, or a store error.
    package func status(of user: UserID) async throws -> AssociateStatus {
        let snapshot = try await services.database.snapshot()
        guard let associate = try await snapshot.associate(user)?.record else { throw DomainError.notFound }
        var offer: DispatchOffer?
        var order: OrderView?
        switch associate.task {
        case .none: break
        case .offer(let id): offer = try await snapshot.dispatchOffer(id, to: user)
        case .order(let id): order = try await snapshot.associateView(of: id)
        }
        let engagements = try await snapshot.allRecords(Engagement.self, under: MatchingKeys.engagements(of: user))
        return AssociateStatus(
            user: user,
            organizations: engagements.map(\.record.organization),
            invitations: engagements.filter { !$0.record.isAccepted }.map(\.record.organization),
            isOnline: associate.isOnline,
            isReachable: isReachable(user),
            rating: try await snapshot.ratings(of: [user], as: .associate)[0],
            offer: offer,
            order: order,
            assignments: try await snapshot.assignedRequests(of: associate).map(AssignmentView.init),
            balances: try await snapshot.associateBalances(of: user),
            at: snapshot.timestamp
        )
    }

    /// Returns whether this node has a current position of the user. Reads no record.
    package func isReachable(_ user: UserID) -> Bool { matcher.isReachable(user) }

    /// Returns once an associate's shift, engagements or work have changed since `status`, or after `wait`.
    package func waitForChange(after status: AssociateStatus, wait: Duration) async throws {
        let keys = [
            MatchingKeys.associate(status.user), MatchingKeys.engagements(of: status.user),
            status.order.map { OrderKeys.order($0.order.id) },
        ]
        let ranges = keys.compactMap { $0?.range }
        _ = try await services.database.changes(in: ranges, after: status.at, limit: 1, wait: wait)
    }
}

/// An associate, as the managers of one organization see them.
package struct EngagedAssociate: Sendable {
    package let engagement: Engagement
    /// False while the associate is only invited, even if they are on shift.
    package let isOnline: Bool
    /// Whether the associate is online and this node has a current position of them.
    package let isReachable: Bool
}

/// An associate, as they see themselves.
package struct AssociateStatus: Sendable {
    package let user: UserID
    /// The organizations that have engaged them.
    package let organizations: [OrganizationID]
    /// The ``organizations`` whose engagement the associate has not accepted.
    package let invitations: [OrganizationID]
    package let isOnline: Bool
    package var isReachable: Bool
    package let rating: DispatchRating
    package let offer: DispatchOffer?
    /// The current order, until the associate is released from it.
    package let order: OrderView?
    /// Earliest first.
    package let assignments: [AssignmentView]
    package let balances: [Money]
    /// The snapshot that it was read in.
    package let at: Timestamp

    /// Whether an offer or an assignment is unanswered.
    package var awaitsAnswer: Bool { offer != nil || assignments.contains { !$0.isAccepted } }
}

extension DomainError {
    fileprivate static let engagementRefused = DomainError(
        .conflict,
        "engagement-refused",
        "The user has left this organization, and must first allow it to engage them again."
    )
}

extension RecordView {
    func openOffer(to user: UserID) async throws -> DispatchOffer? {
        guard let id = try await associate(user)?.record.offer else { return nil }
        return try await dispatchOffer(id, to: user)
    }

    func associateView(of id: OrderID) async throws -> OrderView {
        guard let found = try await order(id)?.record else {
            throw TransactionError.unreadable("order \(id) is missing")
        }
        return try await orderView(of: found, as: .associate)
    }
}
