import DomainCore
import DomainDonors
package import DomainNotifications
import KVStore

/// Emails a document of the register, or the notification of its cancellation.
///
/// Staff may have typed the address, so the email is tied to no account and carries no link.
struct ReceiptMail: Job {
    static let kind = JobKind(143, "receipt-mail")

    enum Reason: UInt64 {
        case copy = 1
        case cancellation = 2
    }

    let reason: Reason
    let organization: OrganizationID
    let number: ReceiptNumber
    /// The member of staff who caused the email, or nil if a job did.
    let author: UserID?
    /// The other documents that the same change has cancelled, and that may have the same holder.
    var companions: [ReceiptNumber] = []
    var subject: UInt64 { number.parts.value }
    var revision: UInt64 { organization.rawValue << 1 | reason.rawValue & 1 }
    var unknownFields = UnknownFields()

    init(_ reason: Reason, _ number: ReceiptNumber, of organization: OrganizationID, by author: UserID?) {
        self.reason = reason
        self.organization = organization
        self.number = number
        self.author = author
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reason = try reader.choice(1)
        organization = try reader.id(2)
        number = try reader.record(3, as: ReceiptReference.self).number
        author = try reader.id(ifPresent: 4)
        companions = try reader.receiptNumbers(5)
    }

    func write(to writer: inout RecordWriter) {
        writer.choice(1, reason)
        writer.id(2, organization)
        writer.record(3, ReceiptReference(number))
        writer.id(4, author)
        writer.texts(5, companions.map(\.description))
    }

    /// The quota that pays for the email. A copy that staff have asked for was counted by their request. If the job has
    /// no author, the organization's own quota pays.
    private var cause: MailCause {
        reason == .copy && author != nil
            ? .reserved : .account(author ?? UserID(organization.rawValue), for: organization)
    }

    static func handler(_ notifier: Notifier, _ receipts: Receipts, _ directory: DonorDirectory) -> JobHandler {
        .commit(Self.self) { job, run in
            guard let receipt = try await run.snapshot.receipt(job.number, of: job.organization) else {
                return { _ in }
            }
            if job.reason == .copy { return try await job.copy(receipt, notifier, run) }
            if receipt.isRecalled { return { _ in } }
            for cancelled in try await [receipt] + job.waitingCompanions(run.snapshot) {
                try await receipts.reissueStatement(after: cancelled, run.snapshot)
            }
            return try await job.recall(notifier, directory, run)
        }
    }

    private func waitingCompanions(_ snapshot: Snapshot) async throws -> [Receipt] {
        if companions.isEmpty { return [] }
        let found: [Stored<Receipt>] = try await snapshot.records(
            at: companions.map { ReceiptKeys.receipt($0, of: organization) }
        )
        return found.map(\.record).filter { !$0.isRecalled }
    }

    /// Returns the companions that can share this email, because they and the job's document have the same single
    /// holder.
    private func companions(heldBy holders: [DocumentHolder], _ snapshot: Snapshot) async throws -> [Receipt] {
        var found: [Receipt] = []
        for other in try await waitingCompanions(snapshot) where holders.count == 1 {
            let own = try await snapshot.holders(of: other)
            if own.count == 1, own[0].isSame(as: holders[0]) { found.append(other) }
        }
        return found
    }

    private func copy(_ receipt: Receipt, _ notifier: Notifier, _ run: JobRun) async throws -> JobChanges {
        let holder = try await run.snapshot.addressee(of: receipt)
        guard notifier.settings.hasMail, let address = holder.email else { return { _ in } }
        return try await mail(receipt, with: [], to: holder, at: address, notifier, run.snapshot, run.group)
    }

    /// Emails each holder that the document is cancelled or replaced. If a holder cannot be emailed, lists the document
    /// for the post.
    private func recall(_ notifier: Notifier, _ directory: DonorDirectory, _ run: JobRun) async throws -> JobChanges {
        // Take a new snapshot, because a statement's replacement was issued after the run's snapshot.
        let snapshot = try await run.group.database.snapshot().remembering()
        guard let receipt = try await snapshot.receipt(number, of: organization) else { return { _ in } }
        let holders = try await snapshot.holders(of: receipt)
        let mayMail = try await snapshot.mayMailDocuments(of: organization, notifier.settings)
        let others = try await companions(heldBy: holders, snapshot)
        var planned: [JobChanges] = []
        for holder in holders where mayMail {
            guard let address = holder.email else { continue }
            if holder.proxy == nil, let donor = holder.donor, try await directory.isBounced(donor, snapshot) {
                continue
            }
            planned.append(
                try await mail(receipt, with: others, to: holder, at: address, notifier, snapshot, run.group)
            )
        }
        let mails = planned
        return { txn in
            guard let stored = try await txn.receipt(number, of: organization), !stored.isRecalled else { return }
            for send in mails { try await send(txn) }
            if mails.count < holders.count { return txn.list(.receipt(number), of: organization, as: .toPost) }
            // If the document was replaced meanwhile, it is not recalled yet: its holders still need the replacement.
            guard stored.replacedBy == receipt.replacedBy else { return }
            var writer = try await RegisterWriter(of: organization, in: txn)
            try await writer.markRecalled(stored, with: others.map(\.issuedNumber))
            for other in others {
                guard let current = try await txn.receipt(other.issuedNumber, of: organization), !current.isRecalled,
                    current.replacedBy == other.replacedBy
                else { continue }
                try await writer.markRecalled(current)
            }
        }
    }

    private func mail(
        _ receipt: Receipt,
        with others: [Receipt],
        to holder: DocumentHolder,
        at address: String,
        _ notifier: Notifier,
        _ snapshot: Snapshot,
        _ group: JobGroup
    ) async throws -> JobChanges {
        let replacement = try await snapshot.replacement(of: receipt, for: holder)?.number
        var replacements: [ReceiptNumber] = []
        for other in others {
            if let next = try await snapshot.replacement(of: other, for: holder) {
                replacements.append(next.issuedNumber)
            }
        }
        let language =
            if receipt.kind == .tickets, let payer = receipt.payer {
                try await snapshot.language(ofUser: payer)
            } else {
                try await snapshot.language(of: holder.donor, in: organization)
            }
        let payer = receipt.kind == .tickets ? receipt.payer : nil
        let buyer = payer.map { AddressMail.Addressee.buyer($0, at: receipt.lines[0].event) }
        let mail = AddressMail(
            to: address,
            addressee: holder.proxy.map { .user($0) } ?? holder.donor?.addressee ?? buyer,
            notice: reason == .copy ? Notices.receiptCopy : Notices.receiptCancelled,
            subject: NoticeSubject("receipt", subject),
            facts: [
                NoticeArgument("organization", .text(receipt.issuer.name ?? receipt.lines[0].cause)),
                NoticeArgument("number", .text(number.description)),
                NoticeArgument("replacement", .text(replacement?.description ?? "none")),
                NoticeArgument(organization: organization),
            ] + wording(isReplaced: replacement != nil, others.map(\.issuedNumber), replacedBy: replacements),
            language: language,
            isOptional: false,
            cause: cause,
            tracking: reason == .cancellation
                ? DocumentNumber.receipt(number).tracking(in: organization) : holder.donor?.mailTracking
        )
        let send = try await notifier.notify([mail], group)
        let delivered = [receipt.isValid ? number : replacement].compactMap(\.self) + replacements
        return { txn in
            try await send(txn)
            if delivered.isEmpty { return }
            var writer = try await RegisterWriter(of: organization, in: txn)
            for valid in delivered {
                try await writer.markDelivered(valid, by: nil, to: holder.donor?.mailRecord, through: holder.proxy)
            }
        }
    }

    private func wording(
        isReplaced: Bool,
        _ others: [ReceiptNumber],
        replacedBy replacements: [ReceiptNumber]
    ) -> [NoticeArgument] {
        func list(_ numbers: [ReceiptNumber]) -> NoticeArgument.Value {
            .text(numbers.map(\.description).joined(separator: ", "))
        }
        if others.isEmpty { return isReplaced && reason == .cancellation ? [.variant("corrected")] : [] }
        return [
            .variant("several"), NoticeArgument("others", list(others)),
            NoticeArgument("attached", list(others + replacements)),
        ]
    }
}

extension Receipts {
    /// Replaces a cancelled statement if its donor has gifts left in that year. Runs its own transaction. Idempotent.
    fileprivate func reissueStatement(after cancelled: Receipt, _ snapshot: Snapshot) async throws {
        guard let year = cancelled.period?.year, try await !snapshot.latestVersion(of: cancelled).isValid,
            let donor = try await snapshot.addressedDonor(of: cancelled), donor.name != nil
        else { return }
        do {
            _ = try await statement(ofDonor: donor.id, from: cancelled.organization, year: year, for: nil)
        } catch let error as DomainError where error.code == DomainError.tooManyStatementLines.code {
            // The cancellation is sent without a replacement, and the year end lists the donor for staff.
        }
    }
}

extension Transaction {
    func schedule(_ mail: ReceiptMail) async throws {
        let home = Home(of: mail.organization)
        let due = try await now()
        // The same job may be waiting already.
        cancel(mail, at: home, due: due)
        try schedule(mail, at: home, due: due)
    }
}

extension MailContext {
    /// Returns the documents of the register that the email carries.
    package func registeredDocuments() async throws -> [Receipt] {
        var found = try await documentAndReplacement()
        for name in text("attached")?.split(separator: ", ") ?? [] {
            guard let organization, let number = ReceiptNumber(String(name)),
                !found.contains(where: { $0.number == number }),
                let document = try await snapshot.receipt(number, of: organization)
            else { continue }
            found.append(document)
        }
        return found
    }

    private func documentAndReplacement() async throws -> [Receipt] {
        guard let organization, let number = text("number").flatMap(ReceiptNumber.init),
            let first = try await snapshot.receipt(number, of: organization)
        else { return [] }
        let replacement: Receipt?
        if let named = text("replacement") {
            guard let next = ReceiptNumber(named) else { return [first] }
            replacement = try await snapshot.receipt(next, of: organization)
        } else {
            // Emails about statements, and emails that an earlier release has queued, do not name the replacement.
            if first.isValid { return [first] }
            replacement = try await snapshot.replacement(of: first, for: snapshot.addressee(of: first))
        }
        return [first, replacement].compactMap(\.self)
    }
}
