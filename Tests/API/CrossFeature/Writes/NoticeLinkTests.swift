import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APITestSupport
@testable import DomainNotifications

/// Opens the link of each kind of notification as its recipient.
///
/// The write scripts cause most kinds. Each other kind is listed with one that has the same subject and recipient, and
/// its link is opened for that one's notification.
@Suite(.timeLimit(.minutes(30))) struct NoticeLinkTests {
    /// The kinds that no script causes, by a kind that one does cause.
    fileprivate static let alike: [String: [String]] = [:]

    /// The kinds that are only emailed to an address, or only texted, and so are in no inbox.
    private static let withoutInbox: [String] = []

    @Test func theRecipientCanOpenTheLinkOfEveryKind() async throws {
        var opened: Set<String> = []
        for script in try WriteStep.scriptNames() {
            let kinds = SharedKinds()
            try await WriteScene.run { scene in
                for step in try WriteStep.script(named: script) { try await scene.openLinks(below: step, kinds) }
            }
            opened.formUnion(await kinds.opened)
        }
        let all = Set(TemplateCatalog(Capabilities.all).all.map(\.name))
        print("OPENED", opened.sorted().joined(separator: " "))
        print("MISSING", all.subtracting(opened).sorted().joined(separator: " "))
        expectEqual(all.symmetricDifference(opened.union(Self.withoutInbox)).sorted(), [])
    }
}

private actor SharedKinds {
    private(set) var opened: Set<String> = []

    func add(_ kind: String) { opened.insert(kind) }
}

extension WriteScene {
    fileprivate func openLinks(below step: WriteStep, _ kinds: SharedKinds) async throws {
        guard !step.isOptional, step.ownerKinds(below: .organization).contains(.organization) else { return }
        var scene = self
        let start = try await database.snapshot().timestamp
        defer { backend.revert(to: start) }
        do {
            try await scene.perform(step, for: .organization)
        } catch let refusal as Refusal {
            print("REFUSED", step.origin, refusal.text)
            return
        }
        try await site.advance(seconds: 0)
        for row in backend.contents where row.entry.version > start {
            guard (try? KeyReader(row.key))?.table == .notifications else { continue }
            let notification = try Stored<DomainNotifications.Notification>(row.entry, at: row.key).record
            try await scene.openLink(of: notification, after: step, kinds)
        }
        for child in step.children { try await scene.openLinks(below: child, kinds) }
    }

    private func openLink(
        of notification: DomainNotifications.Notification,
        after step: WriteStep,
        _ kinds: SharedKinds
    ) async throws {
        let caused = try require(TemplateCatalog(Capabilities.all)[notification.notice]).name
        guard await !kinds.opened.contains(caused) || notification.user.description != variables["owner"] else {
            return
        }
        let name = variables.first { $0.value == notification.user.description && variables[$0.key + "Token"] != nil }
        guard let token = name.flatMap({ variables[$0.key + "Token"] }) else {
            return print("SKIPPED", caused, step.origin)
        }
        let browser = Browser(client.client)
        browser.session = token + "~" + Base64.encodeForAddresses(Array(repeating: 1, count: 16)) + "~"
        // A step may have ended the session.
        guard try await browser.open("/me/inbox").address == "/me/inbox" else { return print("SKIPPED", caused) }
        for kind in [caused] + NoticeLinkTests.alike[caused, default: []] {
            await kinds.add(kind)
            guard let link = NoticeLinks.link(to: notification.subject, kind: kind) else {
                print("NOLINK", kind, notification.subject.type)
                continue
            }
            let page = try await browser.open(link)
            expect(
                page.status == 200 && !page.address.hasPrefix("/sign-in"),
                "\(step.origin): \(kind) leads to \(page.address), with status \(page.status)"
            )
        }
    }
}
