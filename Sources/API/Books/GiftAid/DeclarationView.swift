import APIPageFramework
import APISiteServices

/// A Gift Aid declaration, for staff and for its donor.
struct DeclarationView: Sendable {
    let id: String
    let charity: String
    let who: String
    let home: String
    let wording: String
    let day: String
    /// The label of a void or cancelled declaration. Nil for any other declaration.
    let state: String?
    /// Whether the declaration can cover a gift of today or a later day.
    let isOpen: Bool

    init(_ found: GiftAidDeclaration, today: CalendarDate) {
        id = found.id.description
        charity = found.charity
        wording = found.wording
        who = found.details.name
        home = found.details.addressLine
        day = Self.text(found.madeOn)
        state =
            found.status == .void ? tr("Not valid") : found.cancelledFrom.map { tr("Cancelled from \(Self.text($0))") }
        isOpen = found.isOpen(on: today)
    }

    private static func text(_ day: CalendarDate) -> String { TimeText.Parts(date: day, hour: 0, minute: 0).fullDate }
}

extension TaxDetails {
    var addressLine: String { address.split(separator: "\n").joined(separator: ", ") }
}
