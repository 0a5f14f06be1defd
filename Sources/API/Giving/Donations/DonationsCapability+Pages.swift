import APIPageFramework
import APISiteServices

extension DonationsCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        MenuEntry(trKey("Gifts"), "/me/gifts", in: .account, rank: 20),
        MenuEntry("Gifts", "/organize/{event}/gifts", in: .eventGifts, rank: 0),
        MenuEntry("Matching", "/organize/{event}/matching", in: .eventGifts, rank: 10),
    ]
}

extension DonationsCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        subject.type == "donation" ? "/me/gifts/\(subject.id)" : nil
    }
}
