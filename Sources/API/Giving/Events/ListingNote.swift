package import APIPlatform

/// Why an event is not on the start page, for the template `listing-note`.
package struct ListingNote: Sendable {
    let label: String
    /// A CSS class.
    let tone: String
    let explanation: String

    /// Returns nil for a listed event.
    package init?(_ listing: Listing) {
        switch listing {
        case .listed: return nil
        case .awaitingApproval: (label, tone) = ("Not listed yet", "wait")
        case .draft: (label, tone) = ("Draft", "wait")
        case .hidden: (label, tone) = ("Hidden", "bad")
        }
        explanation = listing.explanation
    }
}
