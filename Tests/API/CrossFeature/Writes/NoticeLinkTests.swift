import Domain
import Foundation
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
/// The write scripts and those in `Tests/Support/NoticeLinks` cause the notifications. That folder also lists the kinds
/// without a link. `NOTICE_LINKS` names another folder.
@Suite(.timeLimit(.minutes(30))) struct NoticeLinkTests {
    private static let folder =
        ProcessInfo.processInfo.environment["NOTICE_LINKS"]
        ?? URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../Support/NoticeLinks").standardized.path

    @Test func theRecipientCanOpenTheLinkOfEveryKind() async throws {
        let withoutLink = try Self.kindsWithoutLink()
        for (kind, type) in withoutLink {
            if let type { expectNil(NoticeLinks.link(to: NoticeSubject(type, 1), kind: kind), "\(kind)") }
        }
        let links = OpenedLinks(exempting: Set(withoutLink.map(\.kind)))
        let scripts = try WriteStep.scriptNames().map { try WriteStep.script(named: $0) }
        for script in try [WriteStep.script(named: "script.txt", in: Self.folder)] + scripts {
            try await WriteScene.run { scene in
                for step in script { try await scene.openLinks(below: step, links) }
            }
        }
        let covered = links.kinds.withLockedValue { $0 }.union(links.exempt)
        let all = Set(links.catalog.all.map(\.name))
        expectEqual(all.subtracting(covered).sorted(), [], "Cause these kinds in Tests/Support/NoticeLinks/script.txt.")
        expectEqual(covered.subtracting(all).sorted(), [], "These kinds do not exist.")
    }

    private static func kindsWithoutLink() throws -> [(kind: String, type: String?)] {
        let lines = try String(contentsOfFile: folder + "/without-link.txt", encoding: .utf8).split(separator: "\n")
        let kinds = try lines.filter { !$0.hasPrefix("#") }.flatMap { line in
            let parts = line.components(separatedBy: " | ")
            try requireComparison(parts.count, ==, 2, "\(line) needs a reason")
            return parts[0].components(separatedBy: ",")
        }
        return kinds.map { $0.components(separatedBy: ":") }.map { ($0[0], $0.dropFirst().first) }
    }
}

private struct OpenedLinks: Sendable {
    let catalog = TemplateCatalog(Capabilities.all)
    let kinds = NIOLockedValueBox<Set<String>>([])
    /// The kinds for which no inbox may show a link.
    let exempt: Set<String>

    init(exempting exempt: Set<String>) { self.exempt = exempt }

    func open(_ kind: String, about subject: NoticeSubject, in browser: Browser, after step: WriteStep) async throws {
        let link = NoticeLinks.link(to: subject, kind: kind)
        expectEqual(link == nil, exempt.contains(kind), "\(step.origin): \(kind) links to \(link ?? "nothing")")
        guard let link else { return }
        let page = try await browser.open(link)
        expectEqual(page.status, 200, "\(step.origin): \(kind) leads to \(page.address)")
        expect(!page.address.hasPrefix("/sign-in"), "\(step.origin): \(kind) asks to sign in")
        kinds.withLockedValue { _ = $0.insert(kind) }
    }
}

extension WriteScene {
    fileprivate func openLinks(below step: WriteStep, _ links: OpenedLinks) async throws {
        guard !step.isOptional, step.ownerKinds(below: .organization).contains(.organization) else { return }
        var scene = self
        let start = try await database.snapshot().timestamp
        defer { backend.revert(to: start) }
        do {
            if step.verb == "gets" {
                try await openStatedLinks(of: step, links)
            } else if step.verb == "opens" {
                try await openMailedLink(of: step, links)
            } else {
                try await scene.perform(step, for: .organization)
                try await scene.openNewLinks(since: start, after: step, links)
            }
        } catch let refusal as Refusal {
            Issue.record("\(step.origin) was refused: \(refusal.text)")
            return
        }
        for child in step.children { try await scene.openLinks(below: child, links) }
    }

    private func openNewLinks(since start: Timestamp, after step: WriteStep, _ links: OpenedLinks) async throws {
        try await site.advance(seconds: 0)
        for row in backend.contents where row.entry.version > start {
            guard (try? KeyReader(row.key))?.table == .notifications else { continue }
            let notification = try Stored<DomainNotifications.Notification>(row.entry, at: row.key).record
            guard let browser = try await browser(of: notification.user.description) else { continue }
            let kind = try require(links.catalog[notification.notice]).name
            try await links.open(kind, about: notification.subject, in: browser, after: step)
        }
    }

    /// Performs `USER: gets KIND TYPE ID`.
    private func openStatedLinks(of step: WriteStep, _ links: OpenedLinks) async throws {
        let words = try filled(step.body).components(separatedBy: " ")
        guard let user = variables[step.caller ?? "owner"], let browser = try await browser(of: user),
            words.count == 2, let id = UInt64(words[1])
        else { throw Refusal(text: "It needs a user with a session, and a subject.") }
        try await links.open(step.target, about: NoticeSubject(words[0], id), in: browser, after: step)
    }

    /// Performs `opens ADDRESS KIND`.
    private func openMailedLink(of step: WriteStep, _ links: OpenedLinks) async throws {
        guard let mail = try await site.mails(to: step.target, step.body).last,
            let link = mail.text.firstMatch(of: #/https?://[^/\s]+(/\S+)/#)
        else { throw Refusal(text: "No such email has a link.") }
        let page = try await Browser(client.client).open(String(link.1))
        expectEqual(page.status, 200, "\(step.origin): \(step.body) leads to \(page.address)")
        expect(!page.address.hasPrefix("/sign-in"), "\(step.origin): \(step.body) asks to sign in")
        links.kinds.withLockedValue { _ = $0.insert(step.body) }
    }

    /// Returns a browser with the user's session. Returns nil for a guest, who has no inbox, and after a step has ended
    /// the session.
    private func browser(of user: String) async throws -> Browser? {
        let names = variables.filter { $0.value == user }.keys
        guard let token = names.lazy.compactMap({ variables[$0 + "Token"] }).first else { return nil }
        let browser = Browser(client.client)
        browser.session = token + "~" + Base64.encodeForAddresses(Array(repeating: 1, count: 16)) + "~"
        return try await browser.open("/me/inbox").address == "/me/inbox" ? browser : nil
    }
}
