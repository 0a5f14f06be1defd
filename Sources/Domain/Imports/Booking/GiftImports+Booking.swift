import DomainAccounts
import DomainCore
import DomainDonors
import KVStore

/// Continues an import that is running or being undone.
struct ImportJob: Job {
    static let kind = JobKind(185, "import")
    let id: GiftImportID
    /// Grows with each job of an import.
    let revision: UInt64
    var subject: UInt64 { id.rawValue }
    var unknownFields = UnknownFields()

    init(_ upload: GiftImport, after earlier: ImportJob? = nil) {
        id = upload.id
        revision = earlier.map { $0.revision + 1 } ?? upload.status.rawValue << 32
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        revision = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.number(2, revision)
    }
}

/// Books a file in batches.
///
/// A batch is one commit. The commit also advances the import's position, and requires the version of the import from
/// which the batch was planned. So only one of two attempts at a batch can commit, even if a node or message is late.
extension GiftImports {
    static let batchRows = 160
    /// A transaction has at most 1,000 operations. The margin allows for errors in a batch's estimate.
    private static let batchOperations = 800
    /// The number is small enough for a busy node to finish before its claim on the job expires.
    private static let batchesPerJob = 50
    private static let maxPausePerJob = Duration.seconds(10)

    /// The handler is a call job although it calls no other service. A commit job would make only one commit in each
    /// pass of its home's worker.
    var bookingHandler: JobHandler {
        .call(
            ImportJob.self,
            limit: 2,
            { job, _ in
                try await advance(job.id)
                return .done
            },
            conclude: { job, result, run, txn in
                guard result == .done else {
                    let delay = Backoff.delay(after: run.attempt, first: .seconds(1), of: JobIdentity(of: job))
                    return .again(after: min(delay, .seconds(60)))
                }
                if let upload = try await txn.record(GiftImport.self, at: ImportKeys.giftImport(job.id))?.record,
                    upload.isBusy
                {
                    try txn.schedule(ImportJob(upload, after: job), at: run.home, due: context.services.now)
                }
                return .over
            }
        )
    }

    /// Commits up to ``batchesPerJob`` batches of a running import or an undo. The job calls it, and so does the
    /// request that confirms a reconciled statement.
    func advance(_ id: GiftImportID) async throws {
        var pending: PendingRows?
        var operations = Self.batchOperations
        var paused = Duration.zero
        var organization: OrganizationID?
        for _ in 0..<Self.batchesPerJob where paused < Self.maxPausePerJob {
            paused += await context.services.pacer?.pause() ?? .zero
            try Task.checkCancellation()
            let snapshot = try await context.database.snapshot()
            guard let (stored, book) = try await busyImport(id, of: organization, snapshot),
                let layout = stored.record.layout
            else { return try await dropIfOrphaned(id) }
            let upload = stored.record
            organization = upload.organization
            let batch: ImportBatch
            if upload.status == .undoing {
                batch = try await planUndo(upload, operations: operations, snapshot)
            } else {
                var rows =
                    if let kept = pending.take(), kept.position == upload.position { kept } else {
                        try await PendingRows(upload, layout, book, snapshot, context)
                    }
                batch = try await plan(&rows, of: upload, operations: operations, snapshot)
                pending = rows
            }
            do {
                let used = try await commit(batch, plannedFrom: stored)
                if !batch.upload.isBusy { return }
                if upload.status == .running, batch.payment == nil {
                    operations = Self.nextBudget(after: operations, used: used)
                }
            } catch TransactionError.refused(.checkFailed, _), is ImportBatch.Overtaken {
                // Another node has booked the batch, or staff have changed a gift. The next iteration plans again.
            } catch TransactionError.invalid where operations > 1 {
                // The estimate was too low.
                operations /= 2
            }
        }
    }

    /// Returns the import and its organization's contact book, if the import is busy and the book exists.
    ///
    /// - Parameter organization: If it is known, both records are read in one round trip.
    private func busyImport(
        _ id: GiftImportID,
        of organization: OrganizationID?,
        _ snapshot: Snapshot
    ) async throws -> (Stored<GiftImport>, ContactBook)? {
        let key = ImportKeys.giftImport(id)
        let found = try await snapshot.entries(at: [key] + (organization.map { [DonorKeys.book(of: $0)] } ?? []))
        guard let stored = try found[0].map({ try Stored<GiftImport>($0, at: key.bytes) }), stored.record.isBusy else {
            return nil
        }
        let bookKey = DonorKeys.book(of: stored.record.organization).bytes
        let book = found.count > 1 ? found[1] : try await snapshot.get(bookKey)
        return try book.map { (stored, try Stored<ContactBook>($0, at: bookKey).record) }
    }

    /// Adapts the budget of operations to what the last batch really used. The estimates assume that every donor is
    /// new, but a known donor takes far fewer operations.
    private static func nextBudget(after budget: Int, used: Int) -> Int {
        max(1, min(budget * batchOperations / used, 2 * budget, 8 * batchOperations))
    }

    /// Discards a busy import whose organization has no contact book, because that import could never finish. An
    /// erasure deletes the book of a personal organization.
    private func dropIfOrphaned(_ id: GiftImportID) async throws {
        _ = try await context.database.transact { txn in
            guard let upload = try await txn.record(GiftImport.self, at: ImportKeys.giftImport(id))?.record,
                upload.isBusy,
                try await txn.get(DonorKeys.book(of: upload.organization).bytes) == nil
            else { return }
            try await txn.discard(upload)
        }
    }

    /// Returns the number of operations in the commit.
    private func commit(_ batch: ImportBatch, plannedFrom old: Stored<GiftImport>) async throws -> Int {
        try await context.database.transact { txn in
            txn.check(old.record.key.bytes, .hasVersion(old.version))
            let upload = try await batch.write(in: txn, context)
            try await txn.save(upload, replacing: old.record)
            if !upload.isBusy { try await release(upload, in: txn) }
            return txn.operationCount
        }.value
    }

    /// Lets the organization start another import, in the last commit of an import or an undo.
    private func release(_ upload: GiftImport, in txn: Transaction) async throws {
        let bookKey = DonorKeys.book(of: upload.organization)
        if var book = try await txn.record(ContactBook.self, at: bookKey)?.record {
            book.activeImport = nil
            txn.put(book, at: bookKey)
        }
        // The updates of an import without a plan outlast an undo, so their storage stays charged.
        if upload.booked + upload.updated + upload.changeCount + upload.keptCount == 0, !upload.hasDecisions {
            try await txn.releaseStorage(at: upload.key)
        }
        guard upload.status == .done else { return }
        txn.deleteFile(of: upload)
        // Staff may upload the file again if it has rows that this import has not booked.
        if upload.skipped + upload.updated + upload.unpaid > 0 { txn.delete(ImportKeys.file(upload)) }
    }

    /// Plans the next batch. The batch after the last row is empty, which leaves room in its commit to delete the file.
    private func plan(
        _ pending: inout PendingRows,
        of upload: GiftImport,
        operations: Int,
        _ snapshot: Snapshot
    ) async throws -> ImportBatch {
        let rows = try await pending.peek()
        var planner = try await BatchPlanner(upload, for: rows.compactMap(\.self), snapshot, context)
        var count = 0
        while count < rows.count, planner.operations < operations, planner.batch.payment == nil {
            if let candidate = rows[count] { try await planner.add(candidate) }
            count += 1
        }
        pending.removeFirst(count)
        var batch = planner.batch
        batch.upload.position = pending.position
        if rows.isEmpty {
            batch.upload.status = .done
            batch.upload.layout?.rules?.donors = [:]
        }
        return batch
    }
}

/// The next rows of a file. A batch takes as many as fit into its commit.
private struct PendingRows {
    private(set) var position: CSVRows.Position
    private var file: ImportFile
    private var classifier: RowClassifier
    private let reader: ImportCandidate.Reader
    private var rows: [(candidate: ImportCandidate?, end: CSVRows.Position)] = []
    /// The number of rows to offer next. It is only a little more than the last batch took, because each row costs
    /// reads.
    private var wanted = GiftImports.batchRows

    init(
        _ upload: GiftImport,
        _ layout: ImportLayout,
        _ book: ContactBook,
        _ snapshot: Snapshot,
        _ context: DonorContext
    ) async throws {
        position = upload.position
        file = ImportFile(upload, layout, at: position, context.database)
        classifier = try await snapshot.classifier(for: upload, layout)
        let key = LineKey(book, context.secrets)
        reader = ImportCandidate.Reader(classifier.reader, classifier.links.plan, for: upload, key, context.secrets)
    }

    /// Returns the next rows, with nil for each row that has no effect. The result is empty at the end of the file.
    mutating func peek() async throws -> [ImportCandidate?] {
        for row in try await file.next(limit: wanted - rows.count) {
            let reading = classifier.read(row)
            rows.append((reading.flatMap { reader.read(row, $0, as: reader.plannedID(of: row, $0)) }, row.end))
        }
        return rows.prefix(wanted).map(\.candidate)
    }

    mutating func removeFirst(_ count: Int) {
        position = rows.prefix(count).last?.end ?? position
        rows.removeFirst(count)
        wanted = min(GiftImports.batchRows, count + count / 4 + 1)
    }
}
