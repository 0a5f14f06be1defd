internal import APIKit
internal import APIRoutes
internal import Domain

extension PaymentsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [WalletPages.self, CheckoutPages.self, MoneyPages.self]
    static let menuEntries: [MenuEntry] = [
        .wallet, MenuEntry("Money", "/organize/{event}/money", in: .event, rank: 60),
    ]
}

extension MenuEntry {
    static let wallet = MenuEntry(trKey("Wallet"), "/me/wallet", in: .account, rank: 40) { context in
        guard context.platform.acceptsCards else { return true }
        return try await context.hasAny { try await context.platform.wallets.entries(of: $0, $1) }
    }
}
