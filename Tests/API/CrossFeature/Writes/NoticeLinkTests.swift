import Domain
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport
@testable import DomainNotifications

/// Opens the link of each kind of notification as its recipient.
///
/// The write scripts cause notifications for each combination of a subject and a recipient's role. Each other kind is
/// listed with one that has the same combination, and its link is opened for that one's notification.
@Suite(.timeLimit(.minutes(30))) struct NoticeLinkTests {
    /// The kinds that no script causes, by a kind that one does cause. `KIND:TYPE` has the same id in another subject.
    fileprivate static let alike = [
        "welcome": ["address-taken", "mail-delayed:quota", "yearly-statement:statement"],
        "organizer-approved": [
            "owner-added", "owner-removed", "report-schedules-paused:report-schedules",
            "dispatch-associate-left:dispatch-associates",
        ],
        "new-gifts": ["new-ticket-orders"],
        "refund": ["payment-declined:payment", "refund-owed", "refund-to-wallet"],
        "earnings-requested": ["earnings-paid", "earnings-stopped", "earnings-debt-settled:associate-debt"],
        "recurring-gift-changed": [
            "recurring-gift-disputed", "recurring-gift-failed", "recurring-gift-paused", "recurring-gift-reduced",
            "recurring-gift-restored", "recurring-gift-stopped", "recurring-gift-upcoming",
        ],
        "tickets": [
            "added-gift-failed", "confirm-tickets", "order-payment-requested", "ticket-order-paid", "places-offered",
            "ticket-received:ticket", "ticket-transferred:ticket", "ticket-cancelled:ticket", "ticket-ended:ticket",
        ],
        "event-moved": ["cancelled-before-purchase", "waitlist-closed", "guest-replaced"],
        "commitments-due": ["commitments-reminder"],
        "meeting-invited": ["meeting-changed", "meeting-reminder", "meeting-full"],
        "meeting-answered": ["meeting-message"],
        "case-changed": ["case-created", "case-message", "case-overdue"],
        "report-ready": ["report-failed"],
        "order-searching": ["order-booked", "order-confirmed", "order-unserved"],
        "order-bill": ["order-reminder", "order-chargeback", "order-cash-disputed"],
        "order-assignment": ["order-due", "order-withdrawn", "associate-offline"],
        "dispatch-declined": ["dispatch-booked", "dispatch-cancelled", "dispatch-confirmed", "dispatch-unserved"],
        "dispatch-late": [
            "dispatch-caller-order", "dispatch-cash-disputed", "dispatch-chargeback", "dispatch-complaint",
            "dispatch-overrun", "dispatch-refunded",
        ],
    ]

    /// The kinds without a link in the inbox, with the types of their subjects.
    private static let withoutLink = [
        "guest-sign-in": "sign-in", "team-invitation": "invitation", "user-erased": "erasure",
        "offline-gift-receipt": "offline-gift", "receipt-copy": "receipt", "receipt-cancelled": "receipt",
        "invoice-cancelled": "ticket-invoice", "message-to-donors": "organizer-message",
        "message-to-ticket-holders": "organizer-message", "webhook-added": "webhook", "webhook-paused": "webhook",
        "webhook-disabled": "webhook",
    ]

    fileprivate static let catalog = TemplateCatalog(Capabilities.all)

    @Test func theRecipientCanOpenTheLinkOfEveryKind() async throws {
        let opened = OpenedKinds([])
        for script in try WriteStep.scriptNames() {
            try await WriteScene.run { scene in
                for step in try WriteStep.script(named: script) { try await scene.openLinks(below: step, opened) }
            }
        }
        for (kind, type) in Self.withoutLink { expectNil(NoticeLinks.link(to: NoticeSubject(type, 1), kind: kind)) }
        let covered = opened.withLockedValue { $0 }.union(Self.withoutLink.keys)
        expectEqual(Self.catalog.all.map(\.name).filter { !covered.contains($0) }, [], "No script causes these kinds.")
    }
}

private typealias OpenedKinds = NIOLockedValueBox<Set<String>>

extension WriteScene {
    fileprivate func openLinks(below step: WriteStep, _ opened: OpenedKinds) async throws {
        guard !step.isOptional, step.ownerKinds(below: .organization).contains(.organization) else { return }
        var scene = self
        let start = try await database.snapshot().timestamp
        defer { backend.revert(to: start) }
        do {
            try await scene.perform(step, for: .organization)
        } catch let refusal as Refusal {
            Issue.record("\(step.origin) was refused: \(refusal.text)")
            return
        }
        try await site.advance(seconds: 0)
        for row in backend.contents where row.entry.version > start {
            guard (try? KeyReader(row.key))?.table == .notifications else { continue }
            let notification = try Stored<DomainNotifications.Notification>(row.entry, at: row.key).record
            try await scene.openLinks(of: notification, after: step, opened)
        }
        for child in step.children { try await scene.openLinks(below: child, opened) }
    }

    private func openLinks(
        of notification: DomainNotifications.Notification,
        after step: WriteStep,
        _ opened: OpenedKinds
    ) async throws {
        guard let browser = try await browser(of: notification.user) else { return }
        let caused = try require(NoticeLinkTests.catalog[notification.notice]).name
        for entry in [caused] + NoticeLinkTests.alike[caused, default: []] {
            let parts = entry.split(separator: ":").map(String.init)
            let subject = NoticeSubject(parts.dropFirst().first ?? notification.subject.type, notification.subject.id)
            guard let link = NoticeLinks.link(to: subject, kind: parts[0]) else { continue }
            let page = try await browser.open(link)
            expectEqual(page.status, 200, "\(step.origin): \(parts[0]) leads to \(page.address)")
            expect(!page.address.hasPrefix("/sign-in"), "\(step.origin): \(parts[0]) asks to sign in")
            opened.withLockedValue { _ = $0.insert(parts[0]) }
        }
    }

    /// Returns a browser with the user's session. Returns nil for a guest, who has no inbox, and after a step has ended
    /// the session.
    private func browser(of user: UserID) async throws -> Browser? {
        let names = variables.filter { $0.value == user.description }.keys
        guard let token = names.lazy.compactMap({ variables[$0 + "Token"] }).first else { return nil }
        let browser = Browser(client.client)
        browser.session = token + "~" + Base64.encodeForAddresses(Array(repeating: 1, count: 16)) + "~"
        return try await browser.open("/me/inbox").address == "/me/inbox" ? browser : nil
    }
}
