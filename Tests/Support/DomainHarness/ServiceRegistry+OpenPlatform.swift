package import Domain

extension ServiceRegistry {
    /// Configures the node as a platform that lists every organizer and bears the card fees itself, so that an event is
    /// public at once and its balance is the sum of its gifts. Tests of approvals and of fees set the other values.
    package func configureOpenPlatform() {
        self[ClusterSettings.self].set(.eventsListing, to: "all")
        self[ClusterSettings.self].set(.feesBorneBy, to: "platform")
    }
}
