import NIOConcurrencyHelpers

/// Limits the mails that all connections together may begin in any one second.
final class MailThrottle: Sendable {
    private let perSecond: Int
    private let admitted = NIOLockedValueBox<[ContinuousClock.Instant]>([])

    init(perSecond: Int) { self.perSecond = perSecond }

    func admit(at now: ContinuousClock.Instant) -> Bool {
        admitted.withLockedValue { times in
            times.removeAll { now - $0 >= .seconds(1) }
            guard times.count < perSecond else { return false }
            times.append(now)
            return true
        }
    }
}
