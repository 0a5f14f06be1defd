import DomainAccounts
import DomainCore
import DomainDonors
import DomainEvents
import DomainNotifications
import KVStore

/// Stores a file as it arrives, and reads it for the preview.
extension GiftImports {
    /// A file may need several analyses: a remembered notation reveals remembered lines, and leaving out those lines
    /// may change the links between the other lines.
    private static let maxAnalyses = 4

    /// Stores a file in one commit for each part. The first commit schedules the job that deletes an abandoned upload.
    func stage(
        _ upload: inout GiftImport,
        _ rules: ImportRules,
        as encoding: LegacyEncoding?,
        by user: UserID,
        _ nextChunk: () async throws -> [UInt8]?
    ) async throws {
        var text = SpreadsheetText()
        var pending: [UInt8] = []
        var isLast = false
        while !isLast {
            let chunk = try await nextChunk()
            isLast = chunk == nil
            pending += try text.convert(chunk ?? [], isLast: isLast)
            while pending.count >= GiftImport.partBytes || isLast && !pending.isEmpty {
                let part = Array(pending.prefix(GiftImport.partBytes))
                pending.removeFirst(part.count)
                let old = upload.size > 0 ? upload : nil
                try accept(part, into: &upload, rules, as: encoding, isWhole: isLast && pending.isEmpty)
                upload.digest = context.secrets.donorDigest(of: part, after: upload.digest)
                try await store(part, lastOf: upload, replacing: old, by: user)
            }
        }
    }

    @inline(never) private func accept(
        _ part: [UInt8],
        into upload: inout GiftImport,
        _ rules: ImportRules,
        as encoding: LegacyEncoding?,
        isWhole: Bool
    ) throws {
        if upload.layout == nil {
            upload.layout = try ImportLayout(detectingIn: part, isWhole: isWhole, as: encoding, rules: rules)
            if upload.isReconciled { upload.layout?.prepareAsStatement(head: part) }
        }
        guard upload.size + part.count <= GiftImport.maxBytes else {
            throw DomainError.invalid("/file", "too-large", "must have at most \(GiftImport.maxBytes >> 20) MiB")
        }
        upload.size += part.count
    }

    private func store(
        _ part: [UInt8],
        lastOf upload: GiftImport,
        replacing old: GiftImport?,
        by user: UserID
    ) async throws {
        do {
            _ = try await context.database.transact { txn in
                // The storage stays charged after the file is deleted, to cover the booked gifts, until the import is
                // undone. It is released earlier if the import books nothing, and stays if the undo keeps money.
                try await context.notifications.quotas.charge(upload.size, at: upload.key, to: user, in: txn)
                if let old {
                    txn.check(upload.key.bytes, .exists)
                    try await txn.save(upload, replacing: old)
                } else {
                    try await txn.insert(upload)
                }
                txn.put(part, at: ImportKeys.part(upload.partCount - 1, of: upload.id).bytes)
            }
        } catch TransactionError.unknown, TransactionError.refused {
            // Whether or not the part arrives, the request has no visible effect.
            throw TransactionError.overloaded
        }
    }

    /// Applies the answers for earlier files with the same headers, and returns them.
    func applyKnownLayout(to upload: inout GiftImport) async throws -> KnownLayout? {
        guard let key = KnownLayout.key(of: upload), var layout = upload.layout,
            let known = try await context.database.snapshot().record(KnownLayout.self, at: key)?.record
        else { return nil }
        known.apply(to: &layout)
        upload.layout = layout
        return known
    }

    /// Completes the layout and the preview. The caller stores the links in the same commit. `known` supplies the
    /// notations of earlier files with the same headers.
    ///
    /// Earlier decisions become answers, and the file is read again with them.
    ///
    /// - Parameter shown: The questions that staff have answered. An answer lapses if its proposal has changed.
    func analyze(
        _ upload: inout GiftImport,
        known: KnownLayout? = nil,
        shown: [Int: ImportPlan.Question] = [:]
    ) async throws -> ImportLinks {
        guard var layout = upload.layout else { throw DomainError.invalid("/file", "empty", "must not be empty") }
        if upload.isReconciled { layout.rules?.isBank = true }
        var links = ImportLinks()
        let nameColumns = [ImportColumn.name, .firstName, .lastName].compactMap { layout.columns[$0] }
        var survey = EncodingSurvey(nameColumns: Set(nameColumns))
        for _ in 0..<Self.maxAnalyses {
            let books = upload.isPlanned ? ImportComparison(upload, context) : nil
            let analysis = try await ImportAnalysis(layout, in: upload.currency, at: upload.createdAt, against: books) {
                [upload, layout] read in
                try await visit(upload, layout) { rows in
                    for row in rows { survey.note(row) }
                    try await read(rows)
                }
            }
            upload.layout = analysis.layout
            upload.preview = analysis.preview
            links = analysis.links
            layout = analysis.layout
            layout.rules = books?.revisedRules ?? layout.rules
            layout.rules?.removeAnswers(to: shown, changedIn: links.plan.questions)
            known?.answer(analysis.preview.questions, in: &layout)
            if layout == analysis.layout { break }
        }
        try await conclude(survey, for: &upload)
        return links
    }

    private func visit(
        _ upload: GiftImport,
        _ layout: ImportLayout,
        _ visit: ([CSVRows.Row]) async throws -> Void
    ) async throws {
        var file = ImportFile(upload, layout, at: layout.start, context.database)
        while true {
            let rows = try await file.next(limit: 2_000)
            if rows.isEmpty { return }
            try Task.checkCancellation()
            try await visit(rows.filter { !$0.isBlank })
        }
    }
}

extension GiftImport {
    var expiresAt: Instant { createdAt.advanced(by: Self.previewLifetime) }
}

/// Deletes an import that has not been confirmed.
struct ImportExpiry: Job {
    static let kind = JobKind(184, "import-expiry")
    let id: GiftImportID
    var subject: UInt64 { id.rawValue }
    var unknownFields = UnknownFields()

    init(_ upload: GiftImport) { id = upload.id }

    init(from reader: inout RecordReader) throws(RecordError) { id = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, id) }

    static let handler = JobHandler.commit(Self.self) { job, _ in
        { txn in
            guard let upload = try await txn.record(GiftImport.self, at: ImportKeys.giftImport(job.id))?.record,
                upload.status == .uploading || upload.status == .preview
            else { return }
            try await txn.discard(upload)
        }
    }
}
