internal import APIKit
internal import Domain

extension PaymentsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [WalletPages.self, CheckoutPages.self, MoneyPages.self]
    static let accountLinks: [AccountLink] = [.wallet]
}

extension AccountLink {
    static let wallet = AccountLink(address: "/me/wallet", text: trKey("Wallet"), rank: 40)
}
