import APIPageFramework
import APIPositions
import APISiteServices
import DomainDispatch
import KVStore

/// The live updates of an order's page. They do not end with the order: a bill can be paid late, and a closed order can
/// be refunded or charged back.
extension OrderPages {
    /// Returns the text whose change reloads the page. It omits changes that do not alter the reader's page, because a
    /// reload discards what is being typed.
    static func state(of view: OrderView) -> String {
        let order = view.order
        let billing = view.order.billing
        let amounts = "\(order.bill.total).\(billing.refunded).\(billing.disputed)"
        let release = awaitsOffers(view) ? ".released" : ""
        return "\(order.status.name).\(billing.payment?.status.name ?? "none").\(amounts)\(release)"
    }

    /// A released associate gets offers again, and must not miss them while they are still on this page.
    static func awaitsOffers(_ view: OrderView) -> Bool { view.role == .associate && view.order.releasedAt != nil }

    @Sendable func follow(_ call: PageCall) async throws -> PageReply {
        let first = try await find(call)
        let order = first.order
        let watch = RecordWatch(
            database: database,
            range: order.id.changeRange,
            otherRanges: Self.awaitsOffers(first) ? [Associate.changeRange(of: order.associate)] : [],
            page: order.id.page,
            interval: .seconds(order.endedAt == nil && first.role != .manager ? 2 : 20),
            read: { try await reading(call) }
        )
        return .feed(watch.feed(call))
    }

    private func reading(_ call: PageCall) async throws -> RecordWatch.Reading {
        let view = try await find(call)
        let documents = try await documents(of: view.order, for: call.actor())
        let offer = Self.awaitsOffers(view) ? try await workNote(for: view.order.associate) : nil
        // The gateway's answer to a refund changes the refund's record, and not the order's.
        return RecordWatch.Reading(state: Self.state(of: view), needsPolling: documents?.hasPendingRefund == true) {
            var fragments = OrderWhereabouts(view, platform.positions)?.fragments ?? []
            if let documents { fragments.append(("documents", PageTemplates.render("order-documents", documents))) }
            if let offer { fragments.append(("offer", offer)) }
            return fragments
        }
    }

    private func workNote(for associate: UserID) async throws -> String {
        let status = try await platform.associates.status(of: associate)
        // An accepted booking becomes an order by a timer.
        if let next = status.order {
            return PageTemplates.render("associate-order-note", DispatchRow(next, now: now))
        }
        return status.awaitsAnswer ? PageTemplates.render("associate-offer-note", NoView()) : ""
    }
}
