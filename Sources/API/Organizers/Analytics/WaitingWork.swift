import APIPageFramework
import APISiteServices
import KVStore

/// The routine work that waits for an organization's managers. ``NextSteps`` has what its owner sets up once.
struct WaitingWork: Sendable {
    private let home: String
    private(set) var steps: [NextSteps.Step] = []

    init(
        of id: OrganizationID,
        _ books: BookOverview,
        _ recurring: RecurringGiftTotals,
        for user: UserID,
        _ platform: Platform
    ) async throws {
        home = "/organizations/\(id)"
        if recurring.lapsed > 0 {
            let reason = "\(CountText.of(Int64(recurring.lapsed), "recurring gift")) no longer being paid."
            add("Follow up lapsed gifts", reason, at: "/recurring-gifts?status=lapsed")
        }
        let snapshot = try await platform.services.database.snapshot()
        let lines = try await snapshot.openLineCount(of: id)
        if lines > 0 {
            add("Reconcile your bank statement", "\(CountText.of(Int64(lines), "line")) to decide.", at: "/bank")
        }
        addSteps(of: books)
        let running = try await platform.statements.yearEnd(nil, of: id, for: user)
        let previous = try await platform.statements.yearEnd(running.year - 1, of: id, for: user)
        for end in [previous, running] where end[.letters] > 0 {
            let reason = "\(CountText.of(Int64(end[.letters]), "letter")) not yet marked as posted."
            add("Post the statements for \(end.year)", reason, at: "/statements?year=\(end.year)")
        }
        if try await snapshot.hasPendingCorrections(id) {
            add(
                "Send corrections",
                "Some people have a wrong receipt, statement or invoice.",
                at: "/document-corrections"
            )
        }
    }

    private mutating func addSteps(of books: BookOverview) {
        for money in books.undeposited where money.amount > 0 {
            add("Pay in cheques and cash", "\(MoneyText.short(money)) is in no deposit.", at: "/books/deposits")
        }
        for money in books.receivable where money.amount > 0 {
            add("Record HMRC’s payment", "\(MoneyText.short(money)) of Gift Aid is due.", at: "/gift-aid")
        }
        if let month = books.monthToClose {
            add(
                "Close \(month.monthName) \(month.year)",
                "Until then, its figures can change.",
                at: "/books?from=\(month)"
            )
        }
    }

    private mutating func add(_ text: String, _ reason: String, at path: String) {
        steps.append(NextSteps.Step(text: text, reason: reason, address: home + path))
    }
}
