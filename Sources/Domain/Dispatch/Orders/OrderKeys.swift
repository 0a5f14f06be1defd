package import DomainCore

/// The lists of orders. Each order is in exactly one, by its outcome: an unpaid order is no longer ongoing.
package enum OrderList: UInt8, Hashable, Sendable, CaseIterable {
    case ongoing = 1
    case completed = 2
    /// Includes the no-shows.
    case cancelled = 3
    /// Closed and cancelled orders move here automatically some time after their end.
    case archived = 4

    package var name: String { "\(self)" }
}

/// An order's record, history and feedback are in the bucket of its id. Its index entries are in their owners' buckets.
package enum OrderKeys {
    /// The owner of an index. A personal organization has its user's id, so the kind is part of the key.
    enum Owner {
        case user(UserID)
        case organization(OrganizationID)
    }

    enum Index {
        case all
        case list(OrderList)
        /// The orders that are neither closed nor cancelled.
        case open
        /// The orders that a requester has yet to pay.
        case unpaid
        /// An organization's orders whose unanswered door no manager has seen.
        case unansweredDoors

        fileprivate var number: UInt8 {
            switch self {
            case .all: 0
            case .list(let list): list.rawValue
            case .open: 16
            case .unpaid: 17
            case .unansweredDoors: 18
            }
        }
    }

    static func order(_ id: OrderID) -> DomainKey { DomainKey(.orders, in: id.bucket).appending(id) }

    /// The prefix of all of an organization's orders, newest first.
    package static func orders(of organization: OrganizationID) -> DomainKey {
        index(.all, of: .organization(organization))
    }

    /// The prefix of an organization's orders for an event in ``Order/byEvent``, newest first.
    package static func orders(of organization: OrganizationID, at event: EventID) -> DomainKey {
        Table.ordersOfEvents.rows(ownedBy: organization).appending(event)
    }

    /// The prefix of all orders that a user is a party to, newest first.
    @Sendable static func orders(ofParty user: UserID) -> DomainKey { index(.all, of: .user(user)) }

    static func history(of id: OrderID) -> DomainKey { DomainKey(.orderHistory, in: id.bucket).appending(id) }

    static func codeTries(of id: OrderID) -> DomainKey { DomainKey(.orderCodeTries, in: id.bucket).appending(id) }

    static func index(_ index: Index, of owner: Owner) -> DomainKey {
        let (kind, id): (UInt8, UInt64) =
            switch owner {
            case .user(let user): (1, user.rawValue)
            case .organization(let organization): (2, organization.rawValue)
            }
        return DomainKey(.orderIndexes, in: Bucket(of: id)).appending(byte: kind).appending(id)
            .appending(byte: index.number)
    }

    /// Returns all index entries that an order has in its current state.
    static func entries(of order: Order) -> [IndexEntry] {
        let owners: [Owner] = [.user(order.requester), .user(order.associate), .organization(order.organization)]
        let indexes: [Index] = [.all, .list(order.list)] + (order.status.isFinal ? [] : [.open])
        var entries = owners.flatMap { owner in
            indexes.map { IndexEntry(index($0, of: owner).appendingNewestFirst(order.id), OrderEntry(order.id)) }
        }
        // An open card page must not let a debtor make new requests.
        if order.status == .unpaid || order.status == .processing {
            let key = index(.unpaid, of: .user(order.requester)).appendingNewestFirst(order.id)
            let dueAt = order.awaitsMinutes ? nil : order.paymentDueAt
            entries.append(IndexEntry(key, OrderEntry(order.id, paymentDueAt: dueAt)))
        }
        if order.unansweredDoor == .unseen {
            let key = index(.unansweredDoors, of: .organization(order.organization)).appendingNewestFirst(order.id)
            entries.append(IndexEntry(key, OrderEntry(order.id)))
        }
        return entries
    }
}

extension Order {
    package var list: OrderList {
        if isArchived { return .archived }
        return switch outcome {
        case nil: .ongoing
        case .completed: .completed
        case .cancelled, .noShow: .cancelled
        }
    }
}

struct OrderEntry: Record, Hashable {
    let id: OrderID
    /// Only in the index of unpaid orders. Nil there while the order awaits its minutes, so that it is never overdue.
    let paymentDueAt: Instant?
    var unknownFields = UnknownFields()

    init(_ id: OrderID, paymentDueAt: Instant? = nil) {
        self.id = id
        self.paymentDueAt = paymentDueAt
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        self.init(try reader.id(1), paymentDueAt: try reader.instant(ifPresent: 2))
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.instant(2, paymentDueAt)
    }
}

extension RequestSubject.Kind {
    static let changedOrder = RequestSubject.Kind(217, isPreexisting: true)
}
