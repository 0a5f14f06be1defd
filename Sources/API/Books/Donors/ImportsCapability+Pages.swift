package import APIPageFramework
import APISiteServices

extension ImportsCapability: PageProvider {
    package static let menuEntries: [MenuEntry] = [
        MenuEntry("Import", "/organizations/{organization}/imports", in: .donors, rank: 30),
        MenuEntry("Bank", BankPages.path, in: .money, rank: 5),
    ]
}
