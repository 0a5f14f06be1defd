package import APISiteServices

/// A capability whose requests make donations, but respond with a resource of their own. `OutcomeLookup` asks it when a
/// client looks up a request whose card payment has succeeded.
package protocol DonationOutcomeProvider: Capability {
    /// The response to the request that made `donation`, or nil if another capability made it.
    static func response(
        for donation: Donation,
        requestedBy user: UserID,
        _ platform: Platform
    ) async throws -> RecordedResponse?
}
