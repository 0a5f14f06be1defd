package import APISiteServices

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
        case .awaitingApproval:
            label = "Not listed yet"
            tone = "wait"
        case .draft:
            label = "Draft"
            tone = "wait"
        case .hidden:
            label = "Hidden"
            tone = "bad"
        }
        explanation = listing.explanation
    }
}
