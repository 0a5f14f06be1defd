import APIGiving
import APIPageFramework
import APISiteServices

extension GiftImportView {
    /// A gift or payment that undoing the import has left in place, with the reason.
    struct Kept: Sendable {
        let id: String
        let what: String
        let reason: String

        init(_ kept: KeptMoney, in currency: Currency) {
            id = "\(kept.id.id)"
            what = "\(MoneyText.short(Money(kept.amount, currency))) on \(DonorsText.day(kept.date))"
            reason =
                switch kept.reason {
                case _ where kept.isKeptWithLine: "Its row has also booked other money that stays."
                case .document where kept.id.kind == .sale: "The buyer has been told that the order is paid."
                case .otherImport: "Another import has it too."
                case .deposit: "It is in a deposit."
                case .document: "The donor has a receipt or statement for it, or it is in a Gift Aid claim."
                case .staff: "You have recorded a correction, refund, bounce or write-off."
                case .promise: "You have attached it to a promise."
                }
        }
    }

    /// What a file does besides booking gifts.
    struct Decisions: Sendable {
        let plannedPayments: String?
        let payments: String?
        let unpaid: String?
        let link: String?
        let keptCount: String?
        let kept: [Kept]

        init(_ upload: GiftImport, _ visit: DonorsVisit) {
            let count = { (number: Int, noun: String) in number == 0 ? nil : DonorsText.count(number, noun) }
            plannedPayments = count(upload.preview.forecast?.payments ?? 0, "payment")
            payments = count(upload.payments, "payment")
            unpaid = count(upload.unpaid, "row")
            link = upload.hasDecisions && !upload.isBusy ? "\(visit.root)/imports/\(upload.id)/decisions" : nil
            keptCount = count(upload.keptCount, "payment")
            kept = upload.kept.map { Kept($0, in: upload.currency) }
        }
    }
}
