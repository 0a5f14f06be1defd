import DomainAccounts
import DomainCore
import KVStore

/// How much a reader of an order or its invoice learns about the client. An associate sees only what they still need.
enum ClientDisclosure {
    case everything
    /// The order has ended and the associate is free for other work, as after every paid or cancelled order. The place,
    /// address, recipient, skills and note are hidden.
    case name
    /// The order has ended, and the associate no longer works for the organization.
    case nothing

    static let withheldName = "[withheld]"
}

extension RecordView {
    func clientDisclosure(of order: Order, to role: Order.Role) async throws(TransactionError) -> ClientDisclosure {
        // Removing an associate ends their ongoing order in the same commit.
        guard role == .associate, order.endedAt != nil else { return .everything }
        let disclosure = try await clientDisclosure(toReleased: order.associate, of: order.organization)
        return disclosure == .name && order.releasedAt == nil ? .everything : disclosure
    }

    func clientDisclosure(
        toReleased associate: UserID,
        of organization: OrganizationID
    ) async throws(TransactionError) -> ClientDisclosure {
        if try await effectiveRole(of: associate, in: organization) ?? .member >= .manager { return .everything }
        return try await engagement(of: associate, in: organization) == nil ? .nothing : .name
    }
}

extension Invoice {
    func showing(_ disclosure: ClientDisclosure) -> Invoice {
        var copy = self
        if disclosure == .nothing { copy.buyerName = ClientDisclosure.withheldName }
        return copy
    }
}
