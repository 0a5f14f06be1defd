package import DomainCore
import KVStore

extension Payments {
    /// Counts a card that was declined on the gateway's own page, and abandons the payment once a limit is reached. The
    /// payment's job then closes the page.
    ///
    /// Such a decline does not end the payment, so only the gateway's signed callback reports it.
    ///
    /// - Parameters:
    ///   - event: The id of the callback's event, which is the same when the gateway resends it.
    ///   - time: The event's time, in whole seconds by the gateway's clock.
    package func heard(ofDeclineIn id: PaymentID, ledger owner: String?, event: String, at time: Instant) async throws {
        guard try await ledger.owns(owner), let payment = try await find(id), payment.checkout != nil,
            let screening = payment.screening
        else { return }
        guard try await countDecline(for: id.rawValue, of: payment.payer, screening, event: event, at: time) else {
            return
        }
        _ = try await services.database.transact { txn in
            try await Self.abandon(id, of: payment.payer, at: services.now, in: txn)
        }
    }

    /// Counts the decline that a callback reports, once per event of the gateway. An event whose time is further from
    /// now than ``CardTesting/window`` is ignored.
    ///
    /// - Parameters:
    ///   - subject: The id of the payment, or of the record for which the card was to be saved.
    ///   - screening: The result of the page's admission, or nil if it is no longer known.
    /// - Returns: Whether a limit is reached, so that the page must be closed.
    package func countDecline(
        for subject: UInt64,
        of payer: UserID,
        _ screening: Screening?,
        event: String,
        at time: Instant
    ) async throws -> Bool {
        guard cardTesting.perUser != nil || screening != nil else { return false }
        _ = try await matchingGateway()
        // The row's key must be the same for a resent event, and differ for another event of the same second.
        let time = time.advanced(by: .milliseconds(Int64(Bucket(of: event).rawValue % 1_000)))
        let now = services.now
        guard (now.advanced(by: .zero - CardTesting.window)...now.advanced(by: CardTesting.window)).contains(time)
        else { return false }
        var counted = screening
        if let client = screening?.client, await cardTesting.allowance.excuseDecline(from: client, at: now) {
            counted?.client = nil
        }
        let decline = DeclinedCard(PaymentID(subject), of: payer, counted, at: time)
        _ = try await services.database.transact { txn in try await CardTesting.record(decline, in: txn) }
        do {
            try await cardTesting.check(payer, screening ?? Screening(client: nil))
            return false
        } catch is TooManyDeclines {
            return true
        }
    }
}
