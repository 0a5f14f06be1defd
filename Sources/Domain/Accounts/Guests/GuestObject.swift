/// A record that a guest can be given access to.
package struct GuestObject: Hashable, Sendable {
    package let kind: Kind
    package let id: UInt64

    /// The raw values are in links that have been mailed.
    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        case donation = 1
        case recurringGift = 2
        case reservation = 3
        case ticket = 4
        case payment = 5
        case refund = 6
        case transaction = 7
        /// A guest's promises (pledges at a paddle raise). Until the guest has made one, the id is that of their
        /// ticket.
        case promiser = 8

        /// The name used in the API and in the subjects of notifications.
        package var name: String { self == .recurringGift ? "recurring-gift" : "\(self)" }
    }

    package init(_ kind: Kind, _ id: UInt64) {
        self.kind = kind
        self.id = id
    }
}

extension GuestObject {
    /// The path of the page that shows it.
    package var pagePath: String {
        switch kind {
        case .donation: "/me/gifts/\(id)"
        case .recurringGift: "/me/recurring"
        case .reservation: "/reservations/\(id)"
        case .ticket: "/tickets/\(id)"
        case .promiser: "/promisers/\(id)/commitments"
        case .payment, .refund, .transaction: "/guest"
        }
    }
}
