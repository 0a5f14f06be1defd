internal import APIKit
internal import Domain

/// What a guest needs to open a page. On all other pages a guest is an anonymous visitor.
enum GuestPageAccess: Hashable, Sendable {
    /// A pass that opens the object in the path.
    case object(GuestObject.Kind)
    /// The pass of the visit that is under way.
    case visit
    /// The pass of a sign-in link.
    case address
    /// Any pass. The page shows only what the pass opens.
    case filtered

    /// Each stands for the object's page and all pages below it.
    private static let objects: [(path: String, kind: GuestObject.Kind)] = [
        ("/me/gifts/{donation}", .donation), ("/me/recurring/{gift}", .recurringGift),
        ("/reservations/{reservation}", .reservation), ("/tickets/{ticket}", .ticket),
        ("/payments/{payment}", .payment),
    ]

    private static let others: [String: GuestPageAccess] = [
        "/me/gifts/by/{attempt}": .visit, "/causes/{event}/card": .visit, "/me/recurring": .filtered,
        "/me/gifts": .address, "/me/tickets": .address, "/guest/data": .address, "/guest/data/export.json": .address,
    ]

    /// - Parameter path: A route's pattern.
    init?(path: String) {
        if let object = Self.objects.first(where: { path.utf8.starts(with: $0.path.utf8) }) {
            self = .object(object.kind)
        } else if path.hasPrefix("/me/statements") {
            self = .address
        } else if let other = Self.others[path] {
            self = other
        } else {
            return nil
        }
    }
}

extension GuestObject {
    /// The path of the page that shows it.
    var pagePath: String {
        switch kind {
        case .donation: "/me/gifts/\(id)"
        case .recurringGift: "/me/recurring"
        case .reservation: "/reservations/\(id)"
        case .ticket: "/tickets/\(id)"
        case .payment, .refund, .transaction: "/guest"
        }
    }
}
