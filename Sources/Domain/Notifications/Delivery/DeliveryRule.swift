import DomainCore

/// Checks that a notification has at most one delivery per address, and that each delivery belongs to its notification.
struct DeliveryRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .notifications:
            let notification: Notification = try item.record()
            try item.require(NotificationKeys.notification(notification.id, of: notification.user))
            Self.check(notification, &report)
            return []
        case .deliveries:
            let delivery: Delivery = try item.record()
            return Self.of(delivery).map { [$0] } ?? []
        default: return nil
        }
    }

    /// A notification has at most one delivery per address.
    private static func check(_ notification: Notification, _ report: inout VerificationReport) {
        let addresses = notification.deliveries.map { "\($0.channel) \($0.device ?? 0)" }
        guard Set(addresses).count < addresses.count else { return }
        report.breach("told-once", "notification \(notification.id) goes to one address twice")
    }

    /// A delivery to a user is listed in its notification.
    private static func of(_ delivery: Delivery) -> Expectation? {
        guard case .user(let user, let id, let device) = delivery.target else { return nil }
        return Expectation(
            "told-once",
            NotificationKeys.notification(id, of: user),
            "the notification of delivery \(delivery.id)"
        ) { (notification: Notification) in
            notification.deliveries.contains(.init(delivery.id, delivery.channel, device: device))
        }
    }
}
