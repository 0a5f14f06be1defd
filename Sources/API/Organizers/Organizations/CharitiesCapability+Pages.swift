import APIBooks
import APIPageFramework
import APISiteServices
import KVStore

extension CharitiesCapability: PageProvider {
    static let menuEntries: [MenuEntry] = [
        .statements,
        MenuEntry("Causes and events", "/organizations/{organization}", in: .causes, rank: 0, role: .member)
            .admittingAdmins,
        MenuEntry(
            "Receipts",
            "/organizations/{organization}/receipts",
            in: .donors,
            rank: 50,
            covering: [
                "/organizations/{organization}/receipt-settings", "/organizations/{organization}/document-corrections",
            ]
        ),
        MenuEntry("Year end", "/organizations/{organization}/statements", in: .donors, rank: 60),
        MenuEntry("Books", BooksVisit.path, in: .money, rank: 0),
        MenuEntry("Payouts", BooksVisit.path + "/payouts", in: .money, rank: 10),
        MenuEntry("Deposits", BooksVisit.path + "/deposits", in: .money, rank: 20),
        MenuEntry("Ticket invoices", "/organizations/{organization}/ticket-invoices", in: .money, rank: 30),
        MenuEntry("First day", BooksVisit.path + "/first-day", in: .money, rank: 45),
        MenuEntry("Account codes", BooksVisit.path + "/codes", in: .money, rank: 50),
        MenuEntry("Claims", GiftAidVisit.path, in: .giftAid, rank: 0, isInUse: { try await $0.offersGiftAid() }),
        MenuEntry(
            "Declarations",
            GiftAidVisit.path + "/declarations",
            in: .giftAid,
            rank: 10,
            covering: [GiftAidVisit.path + "/donors"],
            isInUse: { try await $0.offersGiftAid() }
        ),
        MenuEntry(
            "Excluded gifts",
            GiftAidVisit.path + "/exclusions",
            in: .giftAid,
            rank: 20,
            isInUse: { try await $0.offersGiftAid() }
        ),
        MenuEntry(
            "Members",
            "/organizations/{organization}/team",
            in: .team,
            rank: 0,
            role: .member,
            isInUse: { $0.isNamed }
        )
        .admittingAdmins,
        MenuEntry("Activity", "/organizations/{organization}/activity", in: .team, rank: 10).admittingAdmins,
        MenuEntry(
            "Profile",
            "/organizations/{organization}/profile",
            in: .more,
            rank: 0,
            role: .owner,
            isInUse: { $0.isNamed }
        ).admittingAdmins,
        MenuEntry(
            "Home page",
            "/organizations/{organization}/home-page",
            in: .more,
            rank: 5,
            role: .owner,
            isInUse: { $0.isNamed }
        ).admittingAdmins,
        MenuEntry("Notifications", "/organizations/{organization}/notifications", in: .more, rank: 10),
    ]
}

extension MenuContext {
    /// Whether the page is about a real organization, and not about a user's personal one.
    fileprivate var isNamed: Bool { scope.workspace?.identity != nil }

    fileprivate func offersGiftAid() async throws -> Bool {
        guard let id = scope.workspace?.identity?.id else { return false }
        return try await platform.services.database.snapshot().offersGiftAid(id)
    }
}

extension Menu {
    fileprivate static let giftAid = Menu("Gift Aid", in: .money, rank: 40)
}

extension MenuEntry {
    static let statements = MenuEntry(
        trKey("Annual statements"),
        "/me/statements",
        in: .account,
        rank: 35,
        covering: ["/me/gift-aid"]
    )
}

extension CharitiesCapability: NoticeLinkProvider {
    static func link(to subject: NoticeSubject, kind: String) -> String? {
        switch subject.type {
        case "organization-news": "/organizations/\(subject.id)"
        case "statement": MenuEntry.statements.path
        default: nil
        }
    }
}
