import APIPageFramework
import APISiteServices

extension PaymentsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        .wallet, MenuEntry("Balance", "/organize/{event}/money", in: .event, rank: 40),
    ]
}

extension MenuEntry {
    static let wallet = MenuEntry(trKey("Wallet"), "/me/wallet", in: .account, rank: 40) { context in
        guard context.platform.acceptsCards else { return true }
        return try await context.hasAny { try await context.platform.wallets.entries(of: $0, $1) }
    }
}

extension PaymentsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        switch subject.type {
        case "payout": "/organize"
        case "associate-payout", "associate-debt": "/associate/money"
        case "refund" where kind == "refund-to-wallet": MenuEntry.wallet.path
        case "payment", "refund": "/me"
        default: nil
        }
    }
}
