/// Who or what caused a provider, such as the payment gateway or the mail server, to refuse a request.
package enum FailureParty: String, Hashable, Sendable, CaseIterable {
    /// The payer's card, or the amount that they chose.
    case payer
    /// One address, phone number or device. Other recipients are not held up.
    case recipient
    /// The operator's key, permissions, balance or standing with the provider. It raises an ``Incident``.
    case account
    /// The provider asks for a lower rate.
    case throttle
    /// The provider cannot be reached, or has failed.
    case outage
}
