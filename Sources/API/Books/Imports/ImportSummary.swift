import APIGiving
import APIPageFramework
import APISiteServices
import KVStore

/// A row in a list of imports, for the partial `import-summary`.
struct ImportSummary: Sendable {
    let link: String
    let title: String
    let detail: String
    let created: Moment
    let state: String

    init(_ upload: GiftImport, _ visit: DonorsVisit, now: Instant) {
        link = upload.isStatement ? upload.statementPath : upload.pagePath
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
    var statementPath: String { "/organizations/\(organization)/bank/statements/\(id)" }

    var period: String? {
        (days ?? preview.forecast?.days)?.periodText
    }
}

extension ClosedRange<CalendarDate> {
    var periodText: String {
        let first = DonorsText.day(lowerBound)
        return lowerBound == upperBound ? first : "\(first) to \(DonorsText.day(upperBound))"
    }
}
