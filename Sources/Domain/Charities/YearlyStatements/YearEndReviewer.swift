import DomainAccounts
import DomainCore
import DomainDonors
import DomainEvents
import DomainNotifications
import KVStore

/// Finds the documents that one donor lacks. For the task `issue`, it also issues them and prepares the email or
/// letter. That task issues nothing once its author is no longer a manager, or the organization is hidden. An
/// organization that no admin has approved may send no email, so all of its donors get letters.
struct YearEndReviewer {
    struct Result {
        var row: YearEndRow
        var mail: JobChanges?
        var unissuedReceipts = 0
        /// The number of lines on the donor's documents.
        var weight = 0
    }

    /// The most tax receipts in one email or letter. Further receipts wait for the next one.
    private static let maxEnclosures = 100

    let sendsMail: Bool
    private let issues: Bool
    private let canMail: Bool
    private let state: YearEnd
    private let builder: StatementBuilder
    private let mailer: StatementMailer
    private let directory: DonorDirectory

    init(
        _ state: YearEnd,
        _ notifier: Notifier,
        _ receipts: Receipts,
        _ directory: DonorDirectory,
        _ run: JobRun
    ) async throws {
        let id = state.organization
        let snapshot = run.snapshot
        let isAllowed = try await snapshot.mayPublish(state.author, for: id)
        canMail = try await snapshot.isApproved(id) && notifier.settings.hasMail
        issues = state.task == .issue && isAllowed
        sendsMail = issues && canMail
        self.state = state
        self.directory = directory
        builder = try await StatementBuilder(of: id, in: snapshot)
        mailer = StatementMailer(builder, year: state.year, by: state.author, notifier, receipts, run)
    }

    /// Returns nil for a donor who has been deleted, or merged into another donor, since the gifts were collected, or
    /// whose gifts have all been returned since.
    func review(_ id: DonorID) async throws -> Result? {
        let snapshot = builder.snapshot
        guard let donor = try await snapshot.donor(id, of: state.organization), donor.id == id else { return nil }
        var result = Result(row: YearEndRow(id))
        let found: DonorYear?
        do {
            found = try await DonorYear(of: donor, year: state.year, builder)
        } catch let error as DomainError where error.code == DomainError.tooManyStatementLines.code {
            result.row.statement = .tooLong
            return result
        }
        guard let year = found else { return nil }
        result.row.movedGifts = year.movedGifts
        if canMail, donor.details.email != nil, try await !directory.isBounced(donor, snapshot) {
            result.row.channel = .mail
        }
        let status = try await snapshot.mailStatus(donor.mailTracking)
        func isHeld(_ document: Receipt) -> Bool { holds(donor, document, lastMail: status) }

        let plan = try await year.plan()
        result.weight = plan.receipts.count + (plan.statement.document?.lines.count ?? 0)
        result.row.blockedGifts = plan.receipts.count {
            $0.document?.smallGiftForm == nil && [.address, .signature, .issuerDetails].contains($0.obstacle)
        }
        var unissued = plan.receipts.filter { $0.isNew && $0.document?.servesForTax == true }
        var statement = plan.statement.isNew ? nil : plan.statement.document
        var receipts = plan.receipts.filter { !$0.isNew }.compactMap(\.document).filter { $0.printedForm != nil }
        if issues {
            (statement, receipts) = try await year.issue(by: mailer.receipts, for: nil)
            unissued = []
        }
        receipts = receipts.filter { $0.isValid && !isHeld($0) }
        result.unissuedReceipts = unissued.count
        result.row.receipts = receipts.count + unissued.count { $0.document?.printedForm != nil }
        guard let statement, statement.isValid else {
            result.row.statement = plan.statement.replaces ? .outdated : .missing
            return result
        }
        result.row.statement = isHeld(statement) ? .held : .undelivered
        guard result.row.isLacking, unissued.isEmpty else { return result }

        let enclosures = Array(receipts.prefix(Self.maxEnclosures))
        if result.row.channel == .post {
            result.row.letter = ([statement] + enclosures).map(\.issuedNumber)
        } else if sendsMail {
            result.mail = try await mailer.mail(statement, enclosing: enclosures, to: donor)
            result.row.statement = .held
            result.row.receipts = receipts.count - enclosures.count
        }
        return result
    }

    /// Returns whether a document has reached the donor. An emailed document does not count if the last email to the
    /// donor has failed since the document was issued.
    private func holds(_ donor: Donor, _ document: Receipt, lastMail: MailStatus?) -> Bool {
        guard let issuedAt = document.issuedAt else { return false }
        // The document may have gone to a record that has since been separated from this donor.
        if !document.heldBy.isEmpty, !document.heldBy.contains(where: donor.includes) { return false }
        if document.delivery == .post { return true }
        if let lastMail, lastMail.fate.isFailure, lastMail.changedAt >= issuedAt { return false }
        if document.delivery == .mail || document.isMailed { return true }
        let day = Duration.days(1)
        guard document.kind == .statement else {
            // The email about an online gift carries the gift's first receipt.
            return document.replaces.isEmpty && document.paidAt.map { issuedAt < $0.advanced(by: day * 31) } == true
        }
        return document.language == nil && donor.details.email != nil
            && state.earlierMailing.map { issuedAt < $0.advanced(by: day) } == true
    }
}
