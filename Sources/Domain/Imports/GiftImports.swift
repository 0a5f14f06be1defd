import DomainAccounts
package import DomainCore
package import DomainDonors
import DomainEvents
package import KVStore

/// Imports offline gifts, and payments of invoices and promises, from CSV files.
///
/// A ``GiftImport`` is one uploaded file, and its comment shows the states. An import has four steps:
///
/// - **Upload.** The file is stored in parts, one commit for each. ``ImportAnalysis`` then detects the ``ImportLayout``
///   (how to read the file) and computes the ``ImportPreview`` (what confirming would book).
/// - **Preview.** Staff correct columns and answer questions, and each correction analyzes the file again.
///   ``ImportComparison`` compares the rows with the books and stores its findings as an ``ImportPlan``.
/// - **Booking.** Confirming schedules an ``ImportJob``. The job has ``BatchPlanner`` plan one ``ImportBatch`` at a
///   time, and commits the batch together with the import's position in the file. The last commit deletes the file.
/// - **Undo.** The same job reverses a planned import's changes to earlier records (``ImportChange``), and then deletes
///   the import's gifts and decisions. Money that something else relies on stays, and is listed as ``KeptMoney``.
///
/// These rules hold:
///
/// - Nothing is booked before staff confirm.
/// - An organization has at most one import that is running or being undone. Its ``ContactBook`` names that import.
/// - A batch commits at most once, because the commit checks the version of the ``GiftImport``.
/// - A row that comes again in a later file for the same cause is not booked again. ``ImportedRow`` counts the booked
///   copies of a row, and ``LineDecision`` stores what staff decided about a line.
///
/// A new import has ``ImportRules``, is *planned* (compared with the books in the preview), and *keeps decisions*. An
/// import that was stored below level 6 lacks some of these, and is booked and undone without them. A *reconciled*
/// import is a bank statement whose lines staff decide one by one: see ``StatementRow``.
///
/// *Staff* are the organization's managers and owners. Door staff, and staff who lack a required second factor, get
/// `forbidden`. All other users get `not-found`.
package struct GiftImports: Sendable {
    let context: DonorContext

    var handlers: [JobHandler] { [ImportExpiry.handler, bookingHandler] }

    /// Stores a file and reads it for the preview. It books nothing. The event may be closed, but not cancelled.
    ///
    /// - Parameters:
    ///   - key: Its fingerprint is replaced by that of the file and the event.
    ///   - reconciles: Whether it is a bank statement whose lines staff decide one by one.
    ///   - encoding: The encoding of text that is not Unicode. If it is nil, the preview asks for it.
    ///   - nextChunk: Returns the file's next bytes, or nil at its end.
    /// - Throws: ``DomainError`` `invalid`, `event-closed` or `storage-quota-exceeded`.
    package func upload(
        to event: EventID?,
        of organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        reconciles: Bool = false,
        encoding: LegacyEncoding? = nil,
        reading nextChunk: () async throws -> [UInt8]?,
        answer: (GiftImport) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let snapshot = try await context.database.snapshot().remembering()
        try await context.authorize(user, for: organization, in: snapshot)
        guard let event else { throw DomainError.invalid("/eventId", "required", "is required") }
        let cause = try await context.eventForGifts(event, of: organization, in: snapshot)
        let zone = try await snapshot.identity(of: organization)?.profile.timeZone
        var rules = ImportRules(timeZone: zone, isPlanned: true)
        rules.keepsDecisions = true
        rules.reconciles = reconciles
        rules.isFromLevel9 = context.database.level >= .chosenEncodings
        try requireAvailable(encoding)
        // Use the organization's bucket, because each batch rewrites the import together with the organization's rows.
        let id: GiftImportID = try await context.services.mint(near: Bucket(of: organization))
        var upload = GiftImport(id, to: event, of: organization, in: cause.currency, at: snapshot.timestamp.instant)
        do {
            try await stage(&upload, rules, as: encoding, by: user, nextChunk)
            let known = try await applyKnownLayout(to: &upload)
            let links = try await analyze(&upload, known: known)
            let result = try await publish(upload, links, by: user, once: key, answer)
            if result.isReplay { await discardStaged(upload) }
            return result
        } catch {
            await discardStaged(upload)
            throw error
        }
    }

    /// Moves a completely stored upload to `preview`, which makes it visible to staff.
    private func publish(
        _ staged: GiftImport,
        _ links: ImportLinks,
        by user: UserID,
        once key: RequestKey?,
        _ answer: (GiftImport) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let fingerprint = context.secrets.donorDigest(of: Array(staged.event.description.utf8), after: staged.digest)
            .bytes
        let key = key.map { RequestKey(caller: $0.caller, route: $0.route, key: $0.key, fingerprint: fingerprint) }
        return try await Requests(context.services).run(key, RequestSubject(.giftImport, staged.id)) { txn in
            try await context.authorize(user, for: staged.organization, in: txn)
            guard let old = try await txn.record(GiftImport.self, at: staged.key)?.record else {
                throw TransactionError.overloaded
            }
            var upload = staged
            upload.status = .preview
            upload.duplicateOf = try await Self.duplicate(of: upload, txn)
            try await txn.save(upload, replacing: old)
            txn.save(links, of: upload)
            return answer(upload)
        }
    }

    /// Deletes a failed or replayed upload early. If this fails, ``ImportExpiry`` deletes the upload later.
    private func discardStaged(_ upload: GiftImport) async {
        guard upload.size > 0 else { return }
        _ = try? await context.database.transact { txn in
            guard let found = try await txn.record(GiftImport.self, at: upload.key)?.record, found.status == .uploading
            else { return }
            try await txn.discard(found)
        }
    }

    private static func earlierImport(ofSameFile upload: GiftImport, _ txn: Transaction) async throws -> GiftImportID? {
        try await txn.record(DonorReference.self, at: ImportKeys.file(upload)).map { GiftImportID($0.record.id) }
    }

    /// Returns the earlier import that this one duplicates. The same file is not a duplicate if staff have ticked other
    /// rows, or if it was booked without rules and the rules now find something to correct.
    static func duplicate(of upload: GiftImport, _ txn: Transaction) async throws -> GiftImportID? {
        guard !upload.isReconciled, let id = try await earlierImport(ofSameFile: upload, txn) else { return nil }
        guard let rules = upload.layout?.rules else { return id }
        guard let earlier = try await txn.record(GiftImport.self, at: ImportKeys.giftImport(id))?.record.layout?.rules
        else {
            return upload.preview.leftOut > 0 || upload.preview.deducted > 0 ? nil : id
        }
        return earlier.choices == rules.choices && earlier.excludedLines == rules.excludedLines ? id : nil
    }

    // MARK: Reading

    package func giftImport(_ id: GiftImportID, for user: UserID) async throws -> Stored<GiftImport> {
        try await find(id, user, context.database.snapshot())
    }

    /// Returns a page of an organization's imports, newest first.
    package func list(
        of organization: OrganizationID,
        _ page: PageRequest,
        for user: UserID
    ) async throws -> Page<Stored<GiftImport>> {
        let snapshot = try await context.snapshot(for: user, of: organization)
        let request = PageRequest(limit: min(page.limit, PageRequest.usualLimit), after: page.after)
        return try await snapshot.page(GiftImport.byOrganization, under: ImportKeys.imports(of: organization), request)
    }

    func find(_ id: GiftImportID, _ user: UserID, _ view: some RecordView) async throws -> Stored<GiftImport> {
        guard let found = try await view.record(GiftImport.self, at: ImportKeys.giftImport(id)),
            found.record.status != .uploading
        else { throw DomainError.notFound }
        try await context.authorize(user, for: found.record.organization, in: view)
        return found
    }

    // MARK: Before booking

    /// Deletes an import that has not been confirmed.
    package func discard(_ id: GiftImportID, by user: UserID) async throws {
        _ = try await context.database.transact { txn in
            txn.allowDiskReserve()
            let upload = try await find(id, user, txn).record
            guard upload.status == .preview else { throw upload.illegalTransition }
            try await txn.discard(upload)
        }
    }

    // MARK: Booking

    /// Starts booking the preview's rows, if each question and each ``ImportDoubt`` has an answer. Confirming again
    /// changes nothing.
    ///
    /// - Parameters:
    ///   - seen: The version whose preview a page has shown. With it, the preview's figures must still be right.
    ///   - certifiedElsewhere: Whether the gifts got tax receipts, or were claimed for Gift Aid, before the import.
    ///     Nil keeps an earlier answer.
    /// - Throws: ``DomainError`` `import-has-questions`, `import-running`, `illegal-transition`, `precondition-failed`,
    ///   `event-closed` or `balance-limit`.
    package func confirm(
        _ id: GiftImportID,
        seen: Timestamp? = nil,
        certifiedElsewhere: Bool? = nil,
        by user: UserID,
        once key: RequestKey?,
        answer: (GiftImport) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let version = try await compareAgain(id, seen: seen, by: user)
        return try await Requests(context.services).run(key, RequestSubject(.changedImport, id)) { txn in
            answer(try await confirm(id, seen: version, certifiedElsewhere: certifiedElsewhere, by: user, in: txn))
        }
    }

    func confirm(
        _ id: GiftImportID,
        seen version: Timestamp?,
        certifiedElsewhere: Bool?,
        by user: UserID,
        in txn: Transaction
    ) async throws -> GiftImport {
        let found = try await find(id, user, txn)
        var upload = found.record
        if upload.status == .running || upload.status == .done { return upload }
        try Self.checkConfirmable(found, seen: version, total: await largestTotal(of: upload, txn))
        try requireRecognizedRows(of: upload)
        if upload.isPlanned {
            upload.confirmedAt = try await txn.now()
            upload.layout?.rules?.asksFirst = true
            if let certifiedElsewhere { upload.layout?.rules?.certifiedElsewhere = certifiedElsewhere }
        }
        upload.duplicateOf = try await Self.duplicate(of: upload, txn)
        if let key = KnownLayout.key(of: upload), let known = upload.layout.flatMap({ KnownLayout($0) }) {
            txn.put(known, at: key)
        }
        if upload.makesDecisions { upload.actor = user }
        upload.preview.removePersonalData()
        if upload.duplicateOf != nil || upload.preview.rows + upload.preview.leftOut == 0 {
            upload.status = .done
            upload.skipped = upload.preview.rows
            upload.layout?.rules?.donors = [:]
            txn.deleteFile(of: upload)
            try await txn.releaseStorage(at: upload.key)
        } else {
            upload.status = .running
            upload.position = upload.layout?.start ?? upload.position
            if !upload.isReconciled { txn.put(DonorReference(id), at: ImportKeys.file(upload)) }
            let preview = upload.preview
            let sum = Money(preview.forecast?.bookableSum ?? preview.sum, upload.currency)
            try await start(
                upload,
                .giftsImported,
                sum,
                count: preview.forecast?.bookable ?? preview.rows,
                by: user,
                txn
            )
        }
        try await txn.save(upload, replacing: found.record)
        return upload
    }

    /// Renews a preview if the books have changed since it was made, so that it asks about money that staff have
    /// recorded meanwhile. Returns the version to confirm, if the caller has seen one.
    ///
    /// - Throws: `import-has-questions` if the caller has seen a preview that now says something else.
    private func compareAgain(_ id: GiftImportID, seen: Timestamp?, by user: UserID) async throws -> Timestamp? {
        let snapshot = try await context.database.snapshot()
        let found = try await find(id, user, snapshot)
        guard found.version == seen ?? found.version, found.record.status == .preview,
            var old = found.record.preview.forecast
        else { return seen }
        // Sales, deposits and promises do not change the book's version.
        let version = try await snapshot.contactBook(of: found.record.organization)?.version.rawValue ?? 0
        guard version != old.bookVersion || old.payments > 0 || found.record.isStatement else { return seen }
        let renewed: Stored<GiftImport>
        do {
            renewed = try await correct(id, Correction(), by: user)
        } catch let error as DomainError {
            // A concurrent attempt of the same request may have confirmed the import.
            guard try await giftImport(id, for: user).record.status != .preview else { throw error }
            return seen
        }
        if seen == nil { return nil }
        old.bookVersion = renewed.record.preview.forecast?.bookVersion ?? 0
        guard renewed.record.preview.forecast == old else {
            throw DomainError(.conflict, "import-has-questions", "Your books have changed. Check the preview again.")
        }
        return renewed.version
    }

    /// Returns the largest offline total among the import's causes. Throws `event-closed` if one is cancelled.
    private func largestTotal(of upload: GiftImport, _ txn: Transaction) async throws -> Int64 {
        var largest: Int64 = 0
        for event in upload.causes {
            _ = try await context.eventForGifts(event, of: upload.organization, in: txn)
            var total: Int64 = 0
            for part in OfflineCounters.both(of: event, upload.organization) {
                total += try await txn.count(at: part.amount)
            }
            largest = max(largest, total)
        }
        return largest
    }

    @inline(never) private static func checkConfirmable(
        _ found: Stored<GiftImport>,
        seen: Timestamp?,
        total: Int64
    ) throws {
        let upload = found.record
        guard upload.status == .preview else { throw upload.illegalTransition }
        guard seen ?? found.version == found.version else { throw DomainError.stale }
        if let question = upload.preview.questions.first {
            let answers = question.choices.map(\.answer)
            throw DomainError(
                .conflict,
                "import-has-questions",
                "Answer this first: \(question.text)",
                possible: answers
            )
        }
        // Confirming a reconciled statement books nothing, and staff then see each line as its columns were read.
        if upload.duplicateOf == nil, let forecast = upload.preview.forecast,
            let doubt = forecast.openDoubts.first(where: { $0 != .columns || !upload.isReconciled })
        {
            throw DomainError(.conflict, "import-has-questions", "Answer this first: \(forecast.text(of: doubt))")
        }
        guard total <= OfflineGift.maxTotal - upload.preview.sum else { throw DomainError.offlineTotalLimit }
    }

    /// Starts an undo, which reverses the import's changes and deletes what it added, unless something relies on that.
    /// Idempotent.
    ///
    /// - Throws: ``DomainError`` `illegal-transition`, `import-running` or `import-changed-since`.
    package func undo(
        _ id: GiftImportID,
        by user: UserID,
        once key: RequestKey?,
        answer: (GiftImport) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await checkReversible(giftImport(id, for: user).record)
        return try await Requests(context.services).run(key, RequestSubject(.changedImport, id)) { txn in
            let found = try await find(id, user, txn)
            var upload = found.record
            if upload.status == .undoing || upload.status == .undone { return answer(upload) }
            guard upload.status == .done else { throw upload.illegalTransition }
            upload.status = .undoing
            upload.undoesInAllCauses = true
            if upload.hasDecisions { upload.actor = user }
            if try await Self.earlierImport(ofSameFile: upload, txn) == id { txn.delete(ImportKeys.file(upload)) }
            let sum = Money(upload.bookedSum, upload.currency)
            try await start(upload, .importUndone, sum, count: upload.booked, by: user, txn)
            try await txn.save(upload, replacing: found.record)
            return answer(upload)
        }
    }

    /// Makes the import its organization's active import, schedules its ``ImportJob`` and logs the action.
    ///
    /// - Throws: `import-running` if another import is active.
    private func start(
        _ upload: GiftImport,
        _ action: ActivityAction,
        _ sum: Money,
        count: Int,
        by user: UserID,
        _ txn: Transaction
    ) async throws {
        let key = DonorKeys.book(of: upload.organization)
        var book = try await txn.record(ContactBook.self, at: key)?.record ?? ContactBook()
        guard book.activeImport == nil else { throw DomainError.importRunning }
        if upload.actor != nil, book.lineKey == nil { book.lineKey = context.secrets.random(16) }
        book.activeImport = upload.id
        txn.put(book, at: key)
        try txn.schedule(ImportJob(upload), at: Home(of: upload.organization), due: context.services.now)
        // Each line of a reconciled statement is logged when the line is booked.
        if upload.isReconciled, upload.status == .running { return }
        try await context.services.recordActivity(
            action,
            by: user,
            for: upload.organization,
            event: upload.event,
            subject: upload.id.rawValue,
            amount: sum,
            count: count,
            in: txn
        )
    }
}

extension DomainError {
    static let importRunning = DomainError(
        .conflict,
        "import-running",
        "Another import is running. Try again when it is done."
    )
}

extension GiftImport {
    /// Whether the import may store decisions. A plain list of gifts does not, and so costs no digests or lookups.
    fileprivate var makesDecisions: Bool {
        guard keepsDecisions, let rules = layout?.rules else { return false }
        return isStatement || !rules.answers.isEmpty || !rules.excludedLines.isEmpty
            || rules.choices[ImportFilter.Value.possibleRefund.id] != nil
    }

    var illegalTransition: DomainError {
        .illegalTransition(
            from: status.name,
            possible: status == .preview ? ["confirm"] : status == .done ? ["undo"] : []
        )
    }
}
