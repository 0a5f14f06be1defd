internal import APIKit
internal import Domain

extension DonationsCapability: PageProvider {
    static let pageGroups: [any PageGroup.Type] = [
        CausePages.self, DonorPages.self, GiftPages.self, MatchingPages.self,
    ]
    static let menuEntries: [MenuEntry] = [
        MenuEntry(trKey("Gifts"), "/me/gifts", in: .account, rank: 20),
        MenuEntry("Gifts", "/organize/{event}/gifts", in: .event, rank: 10),
        MenuEntry("Matching", "/organize/{event}/matching", in: .event, rank: 20),
    ]
}
