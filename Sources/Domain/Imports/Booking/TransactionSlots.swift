import DomainAccounts
import DomainCore
import DomainDonors

/// The ``ImportedRow`` keys of one transaction id in one event.
///
/// A standing order repeats its id, so an id has numbered slots, and each slot holds one gift:
///
///     slot     0          1           2
///     gift     January    (undone)    March
///     booked   2          1           1
///
/// ``ImportedRow/booked`` is a reference count: one for the slot's gift, and one if a later slot exists. So undoing a
/// gift leaves no gap, and slot 0 indicates whether there are others. The import reads only slot 0 for a row whose id
/// is new, or whose id has one gift, of the same day.
struct TransactionSlots {
    /// The most slots of one id. Further rows with that id are recognized by their position or their content.
    static let maxCount = 512

    struct Name: Hashable, Comparable {
        let id: String
        let event: EventID

        static func < (a: Name, b: Name) -> Bool { (a.id, a.event) < (b.id, b.event) }
    }

    let name: Name
    /// The keys of the slots that have been read, beginning with slot 0.
    private(set) var keys: [DonorDigest] = []

    init(_ name: Name) { self.name = name }

    /// - Parameter event: Nil for a gateway's id, which identifies a gift in the whole organization.
    static func key(_ index: Int, of id: String, in event: EventID?, _ secrets: any SecretMaker) -> DonorDigest {
        secrets.donorDigest(of: Array("id \(event?.description ?? "-") \(index) \(id)".utf8))
    }

    /// Doubles the number of keys, and returns the new keys.
    mutating func extend(_ secrets: any SecretMaker) -> [DonorDigest] {
        let indexes = keys.count..<min(max(4, 2 * keys.count), Self.maxCount)
        let added = indexes.map { Self.key($0, of: name.id, in: name.event, secrets) }
        keys += added
        return added
    }

    /// Whether a gateway's id and a gift's reference, which the caller has found to differ, name two payments. At
    /// Stripe, one payment has ids of several kinds.
    static func areDistinct(_ id: String, _ reference: String) -> Bool {
        let isStripe = id.contains("_") && reference.contains("_")
        return isFromGateway(reference) && (!isStripe || id.prefix(3) == reference.prefix(3))
    }

    /// Whether an id has the form of a payment at Stripe or PayPal, which never repeats.
    static func isFromGateway(_ id: String) -> Bool {
        if ["pi_", "ch_", "py_", "txn_"].contains(where: { id.hasPrefix($0) }) { return true }
        return id.count == 17 && id.first?.isNumber == true && id.contains(where: \.isLetter)
            && id.allSatisfy { $0.isASCII && ($0.isNumber || $0.isUppercase) }
    }
}
