import DomainCore

/// The gateway's checkout sessions that this node is creating, or has created and not yet stored.
///
/// A claim to create a session expires by the clock. On an overloaded node, the claim can expire while its holder is
/// still at work. This actor then prevents a second creation, which would add to the overload.
actor SessionCreations {
    /// How long an unstored session is remembered. This is far below the lifetime of a session.
    private static let retention = Duration.minutes(5)
    private static let maxUnstored = 2_000

    private var inFlight: Set<PaymentID> = []
    private var unstored: [PaymentID: (report: ChargeReport, until: Instant)] = [:]

    /// Runs `create`, unless it is already running for the payment, or an earlier session still has to be stored.
    nonisolated func once(for id: PaymentID, at now: Instant, _ create: () async -> ChargeReport) async -> ChargeReport
    {
        if let known = await begin(id, at: now) { return known }
        let report = await create()
        await end(id, with: report, at: now)
        return report
    }

    /// Forgets a payment's unstored session. Call this after the commit that has applied the session's report.
    func forget(_ id: PaymentID) { unstored[id] = nil }

    private func begin(_ id: PaymentID, at now: Instant) -> ChargeReport? {
        if let created = unstored[id], now < created.until { return created.report }
        return inFlight.insert(id).inserted ? nil : ChargeReport(nil, .wait)
    }

    private func end(_ id: PaymentID, with report: ChargeReport, at now: Instant) {
        inFlight.remove(id)
        guard report.opensSession else { return }
        if unstored.count >= Self.maxUnstored { unstored = unstored.filter { now < $0.value.until } }
        if unstored.count < Self.maxUnstored { unstored[id] = (report, now.advanced(by: Self.retention)) }
    }
}

extension ChargeReport {
    var opensSession: Bool { if case .action = state { session != nil } else { false } }
}
