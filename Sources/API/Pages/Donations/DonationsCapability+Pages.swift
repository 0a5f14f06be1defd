internal import APIKit
internal import Domain

extension DonationsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        CausePages.self, DonorPages.self, GiftPages.self, MatchingPages.self,
    ]
    static let accountLinks: [AccountLink] = [.gifts]
}

extension AccountLink {
    static let gifts = AccountLink(address: "/me/gifts", text: trKey("Gifts"), rank: 20)
}
