internal import APIFrame
internal import APIGiving
internal import APIPlatform
internal import KVStore

/// A row in a list of imports, for the partial `import-summary`.
struct ImportSummary: Sendable {
    let link: String
    let title: String
    let detail: String
    let created: Moment
    let state: String

    init(_ upload: GiftImport, _ visit: DonorsVisit, now: Instant) {
        link = upload.pagePath
        let subject = upload.isStatement ? "Bank statement" : "Gifts for \(visit.names(of: upload.causes))"
        title = [subject, upload.period].compactMap(\.self).joined(separator: ", ")
        let sum = MoneyText.short(Money(upload.bookedSum, upload.currency))
        let parts = [
            upload.booked == 0 ? "No gifts booked" : "\(DonorsText.count(upload.booked, "gift")) booked, \(sum)",
            upload.payments == 0 ? nil : DonorsText.count(upload.payments, "payment"),
            upload.preview.errorCount == 0 ? nil : DonorsText.count(upload.preview.errorCount, "unreadable row"),
        ]
        detail = parts.compactMap(\.self).joined(separator: " · ")
        created = Moment(upload.createdAt, now: now)
        state =
            switch upload.status {
            case .preview: "Not confirmed"
            case .done where upload.isReconciled: "Read"
            default: CountText.capital(upload.status.name)
            }
    }
}

extension GiftImport {
    var pagePath: String { "/organizations/\(organization)/imports/\(id)" }

    var period: String? {
        guard let days = days ?? preview.forecast?.days else { return nil }
        let (first, last) = (DonorsText.day(days.lowerBound), DonorsText.day(days.upperBound))
        return first == last ? first : "\(first) to \(last)"
    }
}
