package import APISiteServices

extension DonorExport {
    /// The rows to paste into HMRC's schedule spreadsheet.
    package init(_ schedule: GiftAidSchedule) {
        let header = [
            "Title", "First name", "Last name", "House name or number", "Postcode", "Aggregated donations",
            "Sponsored event", "Donation date", "Amount",
        ]
        self.init(name: "gift-aid-claim-\(schedule.claim.id)", header: header) { _ in
            Page(items: schedule.gifts.map(Self.cells), places: schedule.gifts.map { _ in [] }, next: nil)
        }
    }

    private static func cells(of line: GiftAidLine) -> [String?] {
        let date = GiftAidSchedule.cell(line.date)
        let amount = GiftAidSchedule.cell(pence: line.amount)
        return [nil, line.firstName, line.lastName, line.house, line.postcode, nil, nil, date, amount]
    }
}

extension GiftAidSchedule {
    /// `DD/MM/YY`.
    package static func cell(_ date: CalendarDate) -> String {
        [date.day, date.month, date.year % 100].map { Digits.text($0, 2) }.joined(separator: "/")
    }

    package static func cell(pence: Int64) -> String { Money(pence, GiftAidChoice.currency).decimal }
}
