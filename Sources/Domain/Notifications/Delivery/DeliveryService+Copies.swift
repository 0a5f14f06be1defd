import DomainAccounts
import DomainCore
import KVStore

/// Sends the email of a notification. One delivery sends all of its copies (``MailCopy``), because only the attempt
/// knows the current addresses. The delivery is retried until each copy is accepted or refused for good.
extension DeliveryService {
    func sendCopies(
        of notification: Notification,
        _ notice: Notice,
        to user: User,
        in language: Language,
        _ delivery: Delivery,
        _ snapshot: Snapshot,
        _ run: JobRun
    ) async throws -> CallResult {
        var results: [CallResult] = []
        var served = delivery.servedOrganizations
        for copy in try await copies(of: notification, delivery, snapshot) {
            if copy.part?.organizations.isSubset(of: served) == true {
                results.append(.done)
                continue
            }
            guard let address = try await address(of: copy, of: notification, to: user, snapshot) else { continue }
            let context = MailContext(
                notice: notice,
                subject: notification.subject,
                facts: copy.part?.facts ?? notification.facts,
                part: copy.part,
                user: user.id,
                address: address,
                isRedirected: copy.correctedAddress != nil,
                language: language,
                snapshot: snapshot,
                settings: settings,
                tokens: mailTokens,
                siteAccess: .access(under: policy)
            )
            let links = links(of: notification, notice, in: language)
            let result = try await sendMail(delivery, context, links: links, run)
            if result == .done, let part = copy.part { served.formUnion(part.organizations) }
            results.append(result)
        }
        let result = results.max { $0.urgency < $1.urgency } ?? .obsolete
        if result != .done, served != delivery.servedOrganizations { try await remember(served, in: delivery.id) }
        return result
    }

    private func copies(
        of notification: Notification,
        _ delivery: Delivery,
        _ snapshot: Snapshot
    ) async throws -> [MailCopy] {
        guard notification.recipient == nil, let book = templates.addressBook else { return [MailCopy(to: nil)] }
        return try await book.mailCopies(of: notification, tracking: delivery.tracking, snapshot)
    }

    /// Returns nil if an erasure has removed the address: a guest's own, that of the account that has claimed the
    /// guest, or the one that staff had entered.
    private func address(
        of copy: MailCopy,
        of notification: Notification,
        to user: User,
        _ snapshot: Snapshot
    ) async throws -> String? {
        if let fixed = notification.recipient { return fixed }
        if let corrected = copy.correctedAddress { return corrected.isEmpty ? nil : corrected }
        return try await snapshot.currentAddress(of: user)
    }

    private func remember(_ served: Set<OrganizationID>, in id: DeliveryID) async throws {
        _ = try await services.database.transact { txn in
            guard let old = try await txn.delivery(id), old.status == .sending else { return }
            var delivery = old
            delivery.servedOrganizations = served
            try await txn.save(delivery, replacing: old)
        }
    }
}

extension CallResult {
    /// A delivery has the result of its most urgent copy.
    fileprivate var urgency: Int {
        switch self {
        case .done: 0
        case .refusedForGood: 1
        case .refusedForNow: 2
        case .unanswered: 3
        }
    }
}
