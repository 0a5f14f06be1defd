import DomainAccounts
import DomainCore
import KVStore

/// The life cycle of a ``RequestAssignment``. Each step also writes the associate's record, which wakes their feed.
extension DispatchRequestEditor {
    /// Replaces the open offer or assignment, if there is one. ``Assignments`` has checked the associate.
    mutating func assign(to user: UserID, by manager: UserID) async throws {
        if request.status == .noAssociate {
            try await reopen()
            announce(.reopened, associate: user, by: manager)
        }
        if let open = request.openOffer {
            try await closeOffer(as: .withdrawn)
            request.asked.removeAll { $0 == open.associate }
        }
        try await closeAssignment(as: .assignmentRevoked, by: manager)
        request.assignment = RequestAssignment(of: request, to: user, at: now)
        request.droppedBy = nil
        try await change(user) { $0.assignments.append(request.id) }
        announce(.assignmentOffered, associate: user, by: manager)
    }

    /// Searches again for an unserved request, and drops its cancellation fee: the requester was told that nobody would
    /// come, so cancelling or being absent must cost them nothing.
    private mutating func reopen() async throws {
        try take(.reopen)
        request.searchFrom = now
        request.asked = []
        request.missed = []
        request.terms = request.terms.withoutCancelFee
        guard let code = request.billing.promo?.code else { return }
        _ = try await txn.reservePromo(code, for: request.id.rawValue, under: request.terms, at: request.createdAt)
    }

    /// Accepts the assignment and saves the request, with its order if that can begin now.
    mutating func acceptAssignment(by user: UserID, _ context: DispatchContext) async throws {
        request.assignment?.acceptedAt = now
        if now < request.searchFrom {
            let due = request.searchFrom
            request.assignment?.dueAt = due
            try await change(user) { _ in }
            try await withdrawOffer(to: user) { WorkPeriod(of: $0, at: now).overlaps(request, at: now) }
        } else if try await isBusy(user) {
            try await wait(for: user)
        } else {
            return try await saveWithOrder(for: user, context)
        }
        announce(.assignmentAccepted, associate: user, by: user)
        try await save()
    }

    /// Handles a due timer: the assignment ends, becomes an order, or waits for its busy associate. Saves the request.
    mutating func advance(_ assignment: RequestAssignment, _ context: DispatchContext) async throws {
        let user = assignment.associate
        if !assignment.isAccepted {
            try await endAssignment(as: .assignmentExpired, by: nil)
        } else if try await !txn.mayServe(request, user) {
            try await endAssignment(as: .assignmentWithdrawn, by: nil)
        } else if try await !isBusy(user) {
            announce(.assignmentDue, associate: user, by: nil)
            return try await saveWithOrder(for: user, context)
        } else if now < waitingDeadline {
            let isWaiting = try await txn.associate(user)?.record.dueAssignments.contains(request.id) == true
            if !isWaiting { announce(.assignmentDelayed, associate: user) }
            try await wait(for: user)
        } else {
            try await endAssignment(as: .assignmentWithdrawn, by: nil)
        }
        try await save()
    }

    /// Ends the assignment because its associate cannot or will not come.
    mutating func dropAssignment(by actor: UserID?) async throws {
        try await endAssignment(
            as: request.assignment?.isAccepted == true ? .assignmentWithdrawn : .assignmentDeclined,
            by: actor
        )
    }

    /// Ends the assignment without an order. A request that is due gets a search of the full length.
    mutating func endAssignment(as kind: DispatchEvent.Kind, by actor: UserID?) async throws {
        guard let user = request.assignment?.associate else { return }
        try await closeAssignment(as: kind, by: actor)
        if kind != .assignmentRevoked { request.droppedBy = user }
        if actor == user, kind != .assignmentRevoked {
            request.missed.removeAll { $0 == user }
            if !request.asked.contains(user) { request.asked.append(user) }
        }
        guard request.status == .searching || request.searchFrom <= now else { return }
        try beginSearch()
        try await giveUpIfBarred()
    }

    /// Removes the assignment from the request and its associate. Unlike `endAssignment`, it starts no search.
    mutating func closeAssignment(as kind: DispatchEvent.Kind, by actor: UserID?) async throws {
        guard let user = request.assignment?.associate else { return }
        // The requester counts on an associate who has accepted.
        let isBrokenOff = request.assignment?.isAccepted == true && request.isOpen
        request.assignment = nil
        try await change(user) { $0.removeAssignment(request.id) }
        announce(isBrokenOff ? .assignmentWithdrawn : kind, associate: user, by: actor)
    }

    // MARK: Becoming an order

    private func isBusy(_ user: UserID) async throws -> Bool { try await txn.associate(user)?.record.order != nil }

    private var waitingDeadline: Instant {
        max(request.neededAt, request.assignment?.acceptedAt ?? now).advanced(by: MatchingLimits.busyTimeout)
    }

    /// Waits for the release of a busy associate, which moves the timer forward.
    private mutating func wait(for user: UserID) async throws {
        let deadline = waitingDeadline
        request.assignment?.dueAt = deadline
        try await change(user) { associate in
            if !associate.dueAssignments.contains(request.id) { associate.dueAssignments.append(request.id) }
        }
    }

    /// Withdraws an associate's open offer, if its request conflicts with this one.
    private func withdrawOffer(to user: UserID, if conflicts: (DispatchRequest) -> Bool) async throws {
        guard let offer = try await txn.openOffer(to: user) else { return }
        var other = try await DispatchRequestEditor(offer.request, in: txn)
        guard conflicts(other.request) else { return }
        try await other.endOffer(as: .withdrawn)
        try await other.save()
    }

    private mutating func saveWithOrder(for user: UserID, _ context: DispatchContext) async throws {
        try await withdrawOffer(to: user) { _ in true }
        let order = OrderID(try await context.services.ids.mint(at: [Home(namedBy: request.id)])[0])
        // An associate who sets out after the booked start is late, whatever the order's `arriveBy`.
        if let start = request.details.startsAt, now > start { request.terms = request.terms.withoutCancelFee }
        try take(.begin)
        try take(.accept)
        request.order = order
        request.assignment = nil
        request.missed = []
        try await change(user) { associate in
            associate.removeAssignment(request.id)
            associate.task = .order(order)
        }
        try await save()
        _ = try await OrderEditor.create(order, from: request, associate: user, context, in: txn)
    }

    private func change(_ user: UserID, _ edit: (inout Associate) -> Void) async throws {
        guard var associate = try await txn.associate(user)?.record else {
            throw TransactionError.unreadable("the associate of request \(request.id) is missing")
        }
        edit(&associate)
        txn.put(associate, at: MatchingKeys.associate(user))
    }
}

extension Transaction {
    /// Moves the timers of the assignments that wait for a released associate to now.
    func wakeAssignments(of associate: Associate) async throws {
        for id in associate.dueAssignments {
            var editor = try await DispatchRequestEditor(id, in: self)
            let now = editor.now
            editor.request.assignment?.dueAt = now
            try await editor.save()
        }
    }

    /// Ends an associate's assignments.
    ///
    /// - Parameter organization: Nil for those of all organizations.
    func dropAssignments(of user: UserID, in organization: OrganizationID?, by actor: UserID?) async throws {
        for id in try await associate(user)?.record.assignments ?? [] {
            var editor = try await DispatchRequestEditor(id, in: self)
            guard organization == nil || organization == editor.request.terms.organization else { continue }
            try await editor.dropAssignment(by: actor)
            try await editor.save()
        }
    }
}
