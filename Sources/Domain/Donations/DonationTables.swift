package import DomainCore

extension Table {
    package static let donations = Table(0x2E)
    static let donors = Table(0x2F)
    static let receipts = Table(0x52)
    static let pledges = Table(0x81)
    static let matchedGifts = Table(0x82)
}

extension DonationsCapability {
    package static let tables: [any DeclaredTables] = [
        TableDeclaration(
            .donations,
            "donations",
            key: "donor │ newest donation first",
            value: .record(Donation.self),
            personalData: .erased("the books, without messages")
        ),
        // Not a `TableIndex`, because the fast path prepares its commit synchronously. `DonationRule` verifies it.
        TableDeclaration(
            .donors,
            "donation-donors",
            key: "donation",
            value: .record(DonorOf.self),
            personalData: .none
        ),
        TableDeclaration(
            .receipts,
            "issued-receipts",
            key: "donor │ newest donation first",
            value: .record(IssuedReceipt.self),
            personalData: .retained("issued receipts keep the donor's name")
        ),
        TableDeclaration(
            .pledges,
            "matching-pledges",
            key: "event",
            value: .record(CausePledges.self),
            personalData: .erased("a personal event loses its sponsors' names")
        ),
        TableDeclaration(
            .matchedGifts,
            "matched-gifts",
            key: "event │ transfer",
            value: .record(MatchedGift.self),
            personalData: .none
        ),
    ]
}
