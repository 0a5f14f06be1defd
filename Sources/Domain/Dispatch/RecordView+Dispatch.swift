package import DomainCore
package import KVStore

extension RecordView {
    package func dispatchService(_ id: DispatchServiceID) async throws(TransactionError) -> Stored<DispatchService>? {
        try await record(at: MatchingKeys.service(id))
    }

    package func dispatchRequest(_ id: DispatchRequestID) async throws(TransactionError) -> Stored<DispatchRequest>? {
        try await record(at: MatchingKeys.request(id))
    }

    /// Returns nil for a user whom no organization has ever engaged.
    package func associate(_ user: UserID) async throws(TransactionError) -> Stored<Associate>? {
        try await record(at: MatchingKeys.associate(user))
    }

    package func engagement(
        of user: UserID,
        in organization: OrganizationID
    ) async throws(TransactionError) -> Engagement? {
        try await record(Engagement.self, at: MatchingKeys.engagement(of: user, in: organization))?.record
    }

    package func dispatchOffer(_ id: DispatchOfferID, to user: UserID) async throws(TransactionError) -> DispatchOffer?
    {
        try await record(DispatchOffer.self, at: MatchingKeys.offer(id, to: user))?.record
    }

    package func order(_ id: OrderID) async throws(TransactionError) -> Stored<Order>? {
        try await record(Order.self, at: OrderKeys.order(id))
    }

    /// Returns whether a requester has left an order unpaid beyond its `paymentSeconds`.
    package func hasOverdueOrder(of user: UserID, at now: Instant) async throws(TransactionError) -> Bool {
        let unpaid: [Stored<OrderEntry>] = try await allRecords(under: OrderKeys.index(.unpaid, of: .user(user)))
        return unpaid.contains { $0.record.paymentDueAt.map { $0 <= now } ?? false }
    }
}

extension Snapshot {
    /// Returns the orders of some entries in a list of ``OrderKeys``, in order.
    ///
    /// - Parameter time: If given, the orders that have not changed since then are left out.
    package func orders(
        listedIn listed: [EntryPage.Entry],
        changedSince time: Instant? = nil
    ) async throws(TransactionError) -> [Order] {
        var keys: [DomainKey] = []
        for item in listed { keys.append(OrderKeys.order(try Stored<OrderEntry>(item.entry, at: item.key).record.id)) }
        let orders: [Stored<Order>] = try await records(at: keys)
        return orders.filter { order in time.map { order.version.instant >= $0 } ?? true }.map(\.record)
    }
}

extension DispatchRequestID {
    /// The range whose change feed reports every change of the request.
    package var changeRange: KeyRange { MatchingKeys.request(self).range }
}

extension Associate {
    /// Returns the range whose change feed reports a user's shift and offers.
    package static func changeRange(of user: UserID) -> KeyRange { MatchingKeys.associate(user).range }
}

extension OrderID {
    /// The range whose change feed reports every change of the order.
    package var changeRange: KeyRange { OrderKeys.order(self).range }
}
