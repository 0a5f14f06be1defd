internal import DomainAccounts
package import DomainCore
internal import DomainEvents
package import KVStore

/// Imports earlier gifts from CSV files, as offline gifts. No mail is sent.
package struct GiftImports: Sendable {
    let context: DonorContext

    /// Corrections and answers. Nil leaves a value as it is.
    package struct Correction: Sendable {
        /// Replaces all columns. The indexes start at 0.
        package var columns: [ImportColumn: Int]?
        package var dateOrder: ImportDate.Order?
        package var decimalMark: ImportLayout.DecimalMark?

        package init() {}
    }

    var handlers: [JobHandler] { [ImportExpiry.handler, bookingHandler] }

    /// Stores a file and reads it for the preview. It books nothing.
    ///
    /// - Parameters:
    ///   - key: Its fingerprint is replaced by that of the file and the event.
    ///   - nextChunk: Returns the file's next bytes, or nil at its end.
    /// - Throws: ``DomainError`` `invalid`, `event-closed` or `storage-quota-exceeded`.
    package func upload(
        to event: EventID?,
        of organization: OrganizationID,
        by user: UserID,
        once key: RequestKey?,
        reading nextChunk: () async throws -> [UInt8]?,
        answer: (GiftImport) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let snapshot = try await context.snapshot(for: user, of: organization)
        try context.requireLevel()
        guard let event else { throw DomainError.invalid("/eventId", "required", "is required") }
        let currency = try await context.eventForGifts(event, of: organization, in: snapshot).currency
        let id: GiftImportID = try await context.services.ids.mint()
        var upload = GiftImport(id, to: event, of: organization, in: currency, at: snapshot.timestamp.instant)
        do {
            try await stage(&upload, by: user, nextChunk)
            try await analyze(&upload)
            let result = try await publish(upload, by: user, once: key, answer)
            if result.isReplay { await discardStaged(upload) }
            return result
        } catch {
            await discardStaged(upload)
            throw error
        }
    }

    private func publish(
        _ staged: GiftImport,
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
            upload.duplicateOf = try await Self.earlierImport(ofSameFile: upload, txn)
            try await txn.save(upload, replacing: old)
            return answer(upload)
        }
    }

    /// Frees the space early. If this fails, ``ImportExpiry`` does it.
    private func discardStaged(_ upload: GiftImport) async {
        guard upload.size > 0 else { return }
        _ = try? await context.database.transact { txn in
            guard let found = try await txn.record(GiftImport.self, at: upload.key)?.record, found.status == .uploading
            else { return }
            try await txn.discard(found)
        }
    }

    private static func earlierImport(ofSameFile upload: GiftImport, _ txn: Transaction) async throws -> GiftImportID? {
        try await txn.record(DonorReference.self, at: DonorKeys.file(upload)).map { GiftImportID($0.record.id) }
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
        return try await snapshot.page(GiftImport.byOrganization, under: DonorKeys.imports(of: organization), request)
    }

    private func find(_ id: GiftImportID, _ user: UserID, _ view: some RecordView) async throws -> Stored<GiftImport> {
        guard let found = try await view.record(GiftImport.self, at: DonorKeys.giftImport(id)),
            found.record.status != .uploading
        else { throw DomainError.notFound }
        try await context.authorize(user, for: found.record.organization, in: view)
        return found
    }

    // MARK: Before booking

    /// Corrects the columns or answers questions, and reads the file again.
    ///
    /// - Throws: ``DomainError`` `invalid`, `illegal-transition`, or `precondition-failed` after a concurrent change.
    package func correct(
        _ id: GiftImportID,
        _ correction: Correction,
        by user: UserID
    ) async throws -> Stored<GiftImport> {
        let found = try await giftImport(id, for: user)
        var upload = found.record
        try Self.apply(correction, to: &upload)
        try await analyze(&upload)
        let changed = upload
        let committed = try await context.database.transact { txn in
            let current = try await find(id, user, txn)
            guard current.version == found.version || current.record == changed else { throw DomainError.stale }
            try await txn.save(changed, replacing: current.record)
        }
        return Stored(changed, version: committed.timestamp)
    }

    @inline(never) private static func apply(_ correction: Correction, to upload: inout GiftImport) throws {
        guard upload.status == .preview, var layout = upload.layout else { throw upload.illegalTransition }
        if let columns = correction.columns {
            var errors = ValidationErrorCollector()
            for column in ImportColumn.allCases {
                guard let index = columns[column] else { continue }
                if !layout.headers.indices.contains(index) {
                    errors.add(
                        "/columns/\(column.name)",
                        "out-of-range",
                        "must be one of the file's \(layout.headers.count) columns"
                    )
                } else if columns.contains(where: { $0.value == index && $0.key.rawValue < column.rawValue }) {
                    errors.add("/columns/\(column.name)", "duplicate", "must be a column that holds nothing else")
                }
            }
            try errors.finish()
            // What was found out about one column says nothing about another.
            if columns[.date] != layout.columns[.date] { layout.dateOrder = nil }
            if columns[.amount] != layout.columns[.amount] { layout.decimalMark = nil }
            (layout.columns, layout.hasChosenColumns) = (columns, true)
        }
        layout.dateOrder = correction.dateOrder ?? layout.dateOrder
        layout.decimalMark = correction.decimalMark ?? layout.decimalMark
        upload.layout = layout
    }

    /// Deletes an import that has not been confirmed.
    package func discard(_ id: GiftImportID, by user: UserID) async throws {
        _ = try await context.database.transact { txn in
            let upload = try await find(id, user, txn).record
            guard upload.status == .preview else { throw upload.illegalTransition }
            try await txn.discard(upload)
        }
    }

    // MARK: Booking

    /// Starts booking the preview's rows. Confirming again changes nothing.
    ///
    /// - Parameter version: The version whose preview the caller has seen, if they name one.
    /// - Throws: ``DomainError`` `import-has-questions`, `import-running`, `illegal-transition`, `precondition-failed`,
    ///   `event-closed` or `balance-limit`.
    package func confirm(
        _ id: GiftImportID,
        seen version: Timestamp? = nil,
        by user: UserID,
        once key: RequestKey?,
        answer: (GiftImport) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(context.services).run(key, RequestSubject(.changedImport, id)) { txn in
            let found = try await find(id, user, txn)
            var upload = found.record
            if upload.status == .running || upload.status == .done { return answer(upload) }
            _ = try await context.eventForGifts(upload.event, of: upload.organization, in: txn)
            let total = try await txn.count(at: EventKeys.offlineAmount(upload.event))
            try Self.checkConfirmable(found, seen: version, total: total)
            upload.duplicateOf = try await Self.earlierImport(ofSameFile: upload, txn)
            upload.preview.removePersonalData()
            if upload.duplicateOf != nil || upload.preview.rows == 0 {
                (upload.status, upload.skipped) = (.done, upload.preview.rows)
                txn.deleteFile(of: upload)
                try await txn.releaseStorage(at: upload.key)
            } else {
                (upload.status, upload.position) = (.running, upload.layout?.start ?? upload.position)
                txn.put(DonorReference(id), at: DonorKeys.file(upload))
                let sum = Money(upload.preview.sum, upload.currency)
                try await start(upload, .giftsImported, sum, count: upload.preview.rows, by: user, txn)
            }
            try await txn.save(upload, replacing: found.record)
            return answer(upload)
        }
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
        guard total <= OfflineGift.maxTotal - upload.preview.sum else { throw DomainError.offlineTotalLimit }
    }

    /// Starts deleting the gifts that an import has booked, and the contacts that only they needed. Idempotent.
    ///
    /// - Throws: ``DomainError`` `illegal-transition` or `import-running`.
    package func undo(
        _ id: GiftImportID,
        by user: UserID,
        once key: RequestKey?,
        answer: (GiftImport) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try await Requests(context.services).run(key, RequestSubject(.changedImport, id)) { txn in
            let found = try await find(id, user, txn)
            var upload = found.record
            if upload.status == .undoing || upload.status == .undone { return answer(upload) }
            guard upload.status == .done else { throw upload.illegalTransition }
            upload.status = .undoing
            if try await Self.earlierImport(ofSameFile: upload, txn) == id { txn.delete(DonorKeys.file(upload)) }
            let sum = Money(upload.bookedSum, upload.currency)
            try await start(upload, .importUndone, sum, count: upload.booked, by: user, txn)
            try await txn.save(upload, replacing: found.record)
            return answer(upload)
        }
    }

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
        guard book.activeImport == nil else {
            throw DomainError(.conflict, "import-running", "Another import is running. Try again when it is done.")
        }
        book.activeImport = upload.id
        txn.put(book, at: key)
        try txn.schedule(ImportJob(upload), at: Home(of: upload.organization), due: context.services.now)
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

extension GiftImport {
    fileprivate var illegalTransition: DomainError {
        .illegalTransition(
            from: status.name,
            possible: status == .preview ? ["confirm"] : status == .done ? ["undo"] : []
        )
    }
}
