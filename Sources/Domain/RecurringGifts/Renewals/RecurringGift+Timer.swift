import DomainCore
import DomainDonations
import KVStore

/// Schedules the next donation and the retries after a failed payment.
///
///     date ─▶ paid ─▶ next date
///       └───▶ not paid ─▶ retried after 1, 3 and 7 days, or on the next date if that comes first ─▶ paused
extension RecurringGift {
    /// The delays between attempts for one date.
    private static let retryDelays = [1, 2, 4].map { Duration.days($0) }
    /// The offset from its date at which a yearly donation is announced.
    private static let reminderOffset = Duration.days(-7)

    private var home: Home { Home(of: gift.donor) }

    /// Sets the time of the next donation. Saving the gift schedules its renewal.
    ///
    /// - Parameters:
    ///   - date: The date that the donation is for.
    ///   - time: The time of the attempt, if later than `date`.
    mutating func wait(
        for date: Instant,
        until time: Instant? = nil,
        in txn: Transaction
    ) throws(TransactionError) {
        invalidateTimer()
        self.date = date
        nextTry = time ?? date
        guard interval == .yearly, time == nil else { return }
        try txn.schedule(
            RecurringGiftNotification(self, .upcoming, date),
            at: home,
            due: date.advanced(by: Self.reminderOffset)
        )
    }

    /// Makes the current renewal job stale, even if it is running or was retried. Saving the gift cancels it.
    mutating func invalidateTimer() { revision += 1 }

    /// Pauses an active recurring gift until it is resumed. Notifies the donor unless a person has paused it.
    mutating func pause(_ reason: PauseReason, at now: Instant, in txn: Transaction) throws(TransactionError) {
        guard (try? take(.pause)) == true else { return }
        pauseReason = reason
        invalidateTimer()
        switch reason {
        case .donor, .organizer: break
        case .notPaid: try notify(.paused, now, at: now, in: txn)
        case .eventClosed: try notify(.eventClosed, now, at: now, in: txn)
        }
    }

    /// Resumes a paused gift from its next date. The dates that have passed are not charged.
    mutating func resume(at now: Instant, in txn: Transaction) throws(TransactionError) {
        guard (try? take(.resume)) == true else { return }
        failures = 0
        stopCause = nil
        try wait(for: date > now ? date : dates(until: now).next, in: txn)
    }

    /// Records a failed payment, then schedules a retry or pauses the recurring gift.
    ///
    /// - Parameters:
    ///   - date: The date that the donation was for.
    ///   - next: The date after that.
    mutating func fail(
        _ date: Instant,
        before next: Instant,
        at now: Instant,
        in txn: Transaction
    ) throws(TransactionError) {
        failures += 1
        guard failures <= Self.retryDelays.count else {
            try pause(.notPaid, at: now, in: txn)
            self.date = next
            return
        }
        let again = now.advanced(by: Self.retryDelays[Int(failures) - 1])
        if again < next {
            try wait(for: date, until: again, in: txn)
        } else {
            try wait(for: next, in: txn)
        }
        try notify(.failed, nextTry, at: now, in: txn)
    }

    /// Schedules a notification to the donor.
    ///
    /// - Parameters:
    ///   - time: The time mentioned in the notification.
    ///   - shares: The only shares that the notification is about. By default, it is about all.
    func notify(
        _ content: RecurringGiftNotification.Content,
        _ time: Instant,
        listing shares: [Gift.Allocation] = [],
        at now: Instant,
        in txn: Transaction
    ) throws(TransactionError) {
        // Below the level, confirmations are omitted, and skipped shares are announced on a later date.
        if content.isSinceLevel9, txn.level < .managedRecurringGifts { return }
        var job = RecurringGiftNotification(self, content, time)
        job.shares = shares
        try txn.schedule(job, at: home, due: now)
    }
}
