package import APIPageFramework
import APISiteServices

extension DonorsCapability: PageProvider {
    private static let root = "/organizations/{organization}"

    package static let menuEntries: [MenuEntry] = [
        MenuEntry(
            "Donors",
            root + "/donors",
            in: .donors,
            rank: 0,
            covering: [root + "/contacts", root + "/duplicate-donors"]
        ),
        MenuEntry(
            "Gifts",
            root + "/gifts",
            in: .donors,
            rank: 10,
            covering: [root + "/offline-gifts", root + "/offline-payments"]
        ),
        MenuEntry("Recurring gifts", root + "/recurring-gifts", in: .donors, rank: 15),
        MenuEntry("Record a gift", root + "/offline-gifts/new", in: .donors, rank: 20),
        MenuEntry("Messages", root + "/messages", in: .donors, rank: 40),
    ]
}
