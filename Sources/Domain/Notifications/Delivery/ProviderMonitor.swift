import DomainCore

/// What one node has learned from the providers' responses: the mail server's rate, and whether an account is refused.
actor ProviderMonitor {
    /// The refusals in a row that raise an incident. A single one may be about that message's content.
    private static let refusalThreshold = 5

    private let services: Services
    private let settings: NotificationSettings
    private let incidents: Incidents
    private var mailRate = SendingRate()
    private var refusals: [DeliveryProvider: Int] = [:]

    init(_ services: Services, _ settings: NotificationSettings, _ incidents: Incidents) {
        self.services = services
        self.settings = settings
        self.incidents = incidents
    }

    func admitMails(_ wanted: Int, _ priority: MailPriority) -> Int {
        mailRate.admit(wanted, priority, maxPerMinute: settings.mailsPerMinute, at: services.now)
    }

    /// Updates the sending rate and the incidents. Returns the cause of a temporary failure, or nil for any other
    /// result.
    func record(_ result: CallResult, from provider: DeliveryProvider) async -> FailureParty? {
        let party = provider.party(of: result)
        if provider == .mail { adaptRate(to: result, party) }
        if result == .done {
            // Repairing credentials takes a restart, after which the node must still close the incident.
            if refusals.updateValue(0, forKey: provider) == nil { await incidents.open() }
            await incidents.resolve(provider.refusal)
        } else if party == .account, let reason = result.reason {
            await recordRefusal(reason, by: provider)
        }
        return party
    }

    private func adaptRate(to result: CallResult, _ party: FailureParty?) {
        switch (result, party) {
        case (.done, _): mailRate.recordAccepted(at: services.now)
        case (_, .throttle): mailRate.recordThrottled(at: services.now)
        case (.refusedForGood, _), (_, .recipient): mailRate.refund()
        default: break
        }
    }

    private func recordRefusal(_ reason: String, by provider: DeliveryProvider) async {
        refusals[provider, default: 0] += 1
        guard refusals[provider, default: 0] >= Self.refusalThreshold else { return }
        // Only the codes, because the text may quote an address or a phone number.
        let codes = provider == .mail ? MailDeferral(reason).replyCode : String(reason.prefix { $0 != ":" })
        await incidents.raise(provider.refusal, codes.map { "The last response was \($0)." } ?? "The login failed.")
    }
}
