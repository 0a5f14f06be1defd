import APIGiving
import APIPageFramework
import APISiteServices

/// The part of an import's preview that compares the file's rows with the money that is already in the books.
extension GiftImportView {
    struct Figure: Sendable {
        let label: String
        let count: String
        var detail: String?
    }

    struct Fund: Sendable {
        let name: String
        let label: String
        let detail: String
        let options: [SelectOption]
    }

    /// A button that gives one answer to many unanswered rows at once.
    struct Shortcut: Sendable {
        let name: String
        let value: String
        let text: String
    }

    struct Plan: Sendable {
        let figures: [Figure]
        let fundQuestion: String?
        let funds: [Fund]
        let sizeWarning: String?
        let openTexts: [String]
        var shortcuts: [Shortcut] = []
        var openLines: [Line] = []
        /// The first day of the books, if some rows are older.
        var firstDay: String?
        /// The last day of the closed books, or nil if the file's dates do not reach into a closed month.
        var closedThrough: String?
        var earliest = ""

        init?(_ upload: GiftImport, _ visit: DonorsVisit) {
            guard let forecast = upload.preview.forecast, upload.duplicateOf == nil, upload.preview.questions.isEmpty
            else { return nil }
            let text = { (doubt: ImportDoubt) in forecast.open[doubt] == nil ? nil : forecast.text(of: doubt) }
            figures = Self.figures(forecast)
            fundQuestion = text(.funds)
            sizeWarning = text(.size)
            // Other columns or causes change which rows are known.
            openTexts = text(.columns) == nil && fundQuestion == nil ? ImportDoubt.ofRows.compactMap(text) : []
            funds = forecast.funds.map { Self.fund($0, of: upload, visit) }
        }

        mutating func show(_ open: Page<ImportLine>, of upload: GiftImport) {
            openLines = open.items.map { .init($0, of: upload) }
            if open.next != nil, upload.keepsDecisions {
                shortcuts = [Shortcut(name: "acceptProposals", value: "on", text: "Accept all other proposals")]
            }
            for doubt in ImportDoubt.ofRows {
                let preselected = open.items.count { $0.doubt == doubt && $0.proposal != nil }
                guard upload.preview.forecast?.open[doubt] ?? 0 > preselected + 1 else { continue }
                shortcuts += doubt.choices.map {
                    Shortcut(name: "all-\(doubt.name)", value: $0.name, text: doubt.label(ofAll: $0))
                }
            }
        }

        mutating func note(_ days: ClosedRange<CalendarDate>, firstDay first: CalendarDate?, closed: CalendarDate?) {
            earliest = DonorsText.day(days.lowerBound)
            if let first, days.lowerBound < first { firstDay = DonorsText.day(first) }
            let start = max(days.lowerBound, first ?? days.lowerBound)
            if let closed, start <= min(closed, days.upperBound) { closedThrough = DonorsText.day(closed) }
        }

        private static func figures(_ forecast: ImportForecast) -> [Figure] {
            let rows = { DonorsText.count($0, "row") }
            let known = [
                "Not booked again.",
                forecast.ownCharges > 0 ? "Charged by this site: \(rows(forecast.ownCharges))." : nil,
                forecast.refunding > 0 ? "With a new refund: \(rows(forecast.refunding))." : nil,
            ]
            let all: [(String, Int, String?)] = [
                ("New", forecast.new - forecast.payments, nil), ("For invoices and promises", forecast.payments, nil),
                ("Known", forecast.known, known.compactMap(\.self).joined(separator: " ")),
                ("Probably known", forecast.probablyKnown, nil), ("Replacing", forecast.replacing, nil),
            ]
            return all.filter { $0.1 > 0 }.map { Figure(label: $0, count: rows($1), detail: $2) }
        }

        private static func fund(_ fund: ImportForecast.Fund, of upload: GiftImport, _ visit: DonorsVisit) -> Fund {
            let chosen = upload.cause(of: fund) ?? fund.suggestion ?? upload.event
            return Fund(
                name: "fund-\(fund.id)",
                label: fund.label,
                detail: "\(DonorsText.count(fund.count, "row")), \(MoneyText.short(Money(fund.sum, upload.currency)))",
                options: visit.overview.events.filter(upload.accepts).map {
                    SelectOption(value: $0.id.description, text: $0.details.name, isChosen: $0.id == chosen)
                }
            )
        }
    }
}

extension ImportLine {
    /// A sentence that says whether the row is new, is already in the books, or replaces a recorded gift.
    var standingText: String? {
        let other = gift.map { gift in
            let parts = [gift.donor?.name, MoneyText.short(gift.money), DonorsText.day(gift.date), gift.cause]
            return (parts + [gift.reference]).compactMap(\.self).joined(separator: " · ")
        }
        return switch standing {
        case .new: "New."
        case .known: isOwnCharge ? "Known: this site has made the charge." : "Known."
        case .probablyKnown where gift == nil:
            match.map { "Probably known as \($0.id.kind.noun): \($0.summary)" } ?? "Probably known as a deleted entry."
        case .probablyKnown: "Probably known as: \(other ?? "a gift that has been deleted")"
        case .replacing: "\(outcome == .gift ? "Replacing" : "Voiding"): \(other ?? "a gift that has been deleted")"
        case nil: nil
        }
    }

    var answerOptions: [SelectOption] {
        guard let doubt else { return [] }
        let isGift = outcome == .gift
        return choices.filter { isGift || doubt != .replacing || $0 != .book }.map { choice in
            let text =
                switch (doubt, choice) {
                case (_, .pay): paymentText(rest: "is a gift")
                case (_, .overpay): paymentText(rest: "must be returned")
                case (_, .ignore): "It is no gift or ticket: leave it out"
                case (_, .separate): "It is a second payment"
                case (.secondPayment, _): "It is the same payment"
                case (.payment, _):
                    donor.map { "It is a gift under the name \($0.name)" } ?? "It is a gift without a donor"
                case (.refund, .skip) where match != nil: "It is in the books already"
                case (.probablyKnown, .skip):
                    isGift ? "It is in the books already" : "It is this gift: record its refund"
                case (.probablyKnown, _): isGift ? "It is not in the books yet: book it" : "It is another payment"
                case (.replacing, .replace): isGift ? "Void that gift, and book this row" : "Void that gift"
                case (.replacing, .skip): "Keep that gift, and leave out this row"
                case (.replacing, _): "Keep that gift, and book this row too"
                case (.giftAid, .skip): "It is Gift Aid: leave it out"
                case (.giftAid, _): "It is a gift: book it"
                case (_, .deduct): "It is a refund of the gift"
                default: "It is no refund: keep the gift"
                }
            return SelectOption(value: choice.name, text: text, isChosen: choice == answer ?? proposal)
        }
    }

    private func paymentText(rest fate: String) -> String {
        guard let due else { return "It pays an amount that is no longer due" }
        let rest = Money((amount ?? 0) - dueAmount, due.money.currency)
        let part = dueAmount > 0 ? "The other" : "The whole"
        return due.choiceText + (rest.amount > 0 ? ". \(part) \(MoneyText.short(rest)) \(fate)" : "")
    }
}

extension ImportDoubt {
    fileprivate func label(ofAll answer: ImportAnswer) -> String {
        switch (self, answer) {
        case (.probablyKnown, .skip): "All others are known"
        case (.probablyKnown, _): "All others are new"
        case (.replacing, .replace): "All others void their gifts"
        case (.replacing, .skip): "All others leave their gifts alone"
        case (.replacing, _): "All others are further gifts"
        case (.giftAid, .skip): "All others are Gift Aid"
        case (.giftAid, _): "No others are Gift Aid"
        case (.payment, .book): "No others pay an invoice or promise"
        case (.payment, _): "Leave out the other payments"
        case (.secondPayment, .skip): "All others are the same payments"
        case (.secondPayment, _): "All others are second payments"
        case (_, .deduct): "All others are refunds"
        default: "No others are refunds"
        }
    }
}
