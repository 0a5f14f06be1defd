import APIPageFramework
import APISiteServices
import HTTPTypes
import KVStore

/// A user's quotas, their usage, and how to get more.
struct QuotaPages: PlatformPageGroup {
    private let services: Services
    private let quotas: Quotas

    init(_ services: PageServices, _ platform: Platform) {
        self.services = platform.services
        quotas = platform.registry[Quotas.self]
    }

    var routes: [PageRoute] { [PageRoute("/me/quotas", for: .users, show: show)] }

    private struct View: Sendable {
        let usedMails: String
        let mails: String
        let renewal: Moment?
        let delayed: String?
        let usedStorage: String
        let storage: String
        let remedy: String
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let usage = try await quotas.usage(of: call.user(), in: services.database.snapshot())
        let more = usage.delayedMails == QuotaUsage.maxDelayedMails ? "+" : ""
        let remedy =
            switch usage.tier {
            case .unconfirmed: tr("For larger quotas, confirm your email address.")
            case .confirmed: tr("For larger quotas, ask an admin of this site to approve your organization.")
            case .approved: tr("For larger quotas, ask an admin of this site.")
            }
        let view = View(
            usedMails: "\(usage.usedMails)",
            mails: "\(usage.mailsPerDay)",
            renewal: usage.renewsAt.map { Moment($0, now: services.now) },
            delayed: usage.delayedMails > 0 ? "\(usage.delayedMails)\(more)" : nil,
            usedStorage: FileLink.size(usage.usedBytes),
            storage: FileLink.size(usage.storageBytes),
            remedy: remedy
        )
        return .page("quotas", view, title: tr("Your quotas"))
    }
}
