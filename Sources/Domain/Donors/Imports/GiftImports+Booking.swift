internal import DomainAccounts
internal import DomainCore
internal import KVStore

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

/// How often imports have booked a row with one event, donor, day, amount and reference.
///
/// A file books its n-th copy of a row only if fewer than n are booked. So two equal gifts in one file are two gifts,
/// while a file that was corrected, extended or saved in another way adds only what is new.
struct ImportedRow: Record {
    var booked = 0
    /// The import that met the row last, and the number of copies that it has met.
    var lastImport: GiftImportID
    var seen = 0
    var unknownFields = UnknownFields()

    init(_ id: GiftImportID) { lastImport = id }

    /// Counts a copy, and returns whether it is new.
    mutating func meet(in id: GiftImportID) -> Bool {
        (seen, lastImport) = (lastImport == id ? seen + 1 : 1, id)
        guard seen > booked else { return false }
        booked = seen
        return true
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        booked = try reader.tally(1)
        lastImport = try reader.id(2)
        seen = try reader.tally(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.tally(1, booked)
        writer.id(2, lastImport)
        writer.tally(3, seen)
    }
}

/// Books a file in batches.
///
/// A batch is one commit that also advances the import's position, and requires the version of the import that it was
/// planned from. Of two attempts at a batch only one can commit, whichever node or message is late.
extension GiftImports {
    /// A row takes up to six writes, and a transaction has at most 1,000.
    static let batchRows = 160
    /// Few enough to end within the job's claim on a busy node.
    private static let batchesPerJob = 50

    /// The writes of one batch.
    struct Batch {
        var upload: GiftImport
        var puts: [(key: DomainKey, record: any Record)] = []
        var deletions: [DomainKey] = []
        var gifts: [OfflineGift] = []
        var undoneGifts: [OfflineGift] = []
        /// The change of the event's offline total.
        var amount: Int64 = 0
        var count = 0
    }

    /// It is a call although it calls nobody: a commit job would make one commit for each pass of its home's worker.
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
                if let upload = try await txn.record(GiftImport.self, at: DonorKeys.giftImport(job.id))?.record,
                    upload.isBusy
                {
                    try txn.schedule(ImportJob(upload, after: job), at: run.home, due: context.services.now)
                }
                return .over
            }
        )
    }

    private func advance(_ id: GiftImportID) async throws {
        var file: ImportFile?
        for _ in 0..<Self.batchesPerJob {
            try Task.checkCancellation()
            let snapshot = try await context.database.snapshot()
            guard let stored = try await snapshot.record(GiftImport.self, at: DonorKeys.giftImport(id)),
                stored.record.isBusy,
                let layout = stored.record.layout,
                let book = try await snapshot.record(
                    ContactBook.self,
                    at: DonorKeys.book(of: stored.record.organization)
                )
            else { return try await dropIfOrphaned(id) }
            let upload = stored.record
            let batch: Batch
            if upload.status == .undoing {
                batch = try await planUndo(upload, snapshot)
            } else {
                var current =
                    file.take().flatMap { $0.position == upload.position ? $0 : nil }
                    ?? ImportFile(upload, layout, at: upload.position, context.database)
                let rows = try await current.next(limit: Self.batchRows)
                batch = try await plan(rows, endingAt: current.position, upload, layout, snapshot)
                file = current
            }
            try await commit(batch, plannedFrom: stored, book)
            if !batch.upload.isBusy { return }
        }
    }

    /// An erasure deletes a personal organization's book. An import without one could never finish.
    private func dropIfOrphaned(_ id: GiftImportID) async throws {
        _ = try await context.database.transact { txn in
            guard let upload = try await txn.record(GiftImport.self, at: DonorKeys.giftImport(id))?.record,
                upload.isBusy,
                try await txn.get(DonorKeys.book(of: upload.organization).bytes) == nil
            else { return }
            try await txn.discard(upload)
        }
    }

    private func commit(_ batch: Batch, plannedFrom old: Stored<GiftImport>, _ book: Stored<ContactBook>) async throws {
        let upload = batch.upload
        let bookKey = DonorKeys.book(of: upload.organization)
        do {
            _ = try await context.database.transact { txn in
                txn.check(upload.key.bytes, .hasVersion(old.version))
                txn.check(bookKey.bytes, .hasVersion(book.version))
                try await txn.save(upload, replacing: old.record)
                for gift in batch.gifts { try await txn.save(gift, replacing: nil) }
                for gift in batch.undoneGifts { try await txn.remove(gift) }
                for (key, record) in batch.puts { txn.put(record, at: key) }
                for key in batch.deletions { txn.delete(key) }
                try txn.addOffline(batch.amount, count: batch.count, to: upload.event)
                guard !upload.isBusy else { return }
                var released = book.record
                released.activeImport = nil
                txn.put(released, at: bookKey)
                if upload.booked == 0 { try await txn.releaseStorage(at: upload.key) }
                guard upload.status == .done else { return }
                txn.deleteFile(of: upload)
                // Rows that another import had booked are missing once that is undone, so the file may come again.
                if upload.skipped > 0 { txn.delete(DonorKeys.file(upload)) }
            }
        } catch TransactionError.refused(.checkFailed, _) {
            // A contact was changed by hand, or another node booked the batch. The next one is planned anew.
        }
    }

    /// The batch after the last row is empty, which leaves room in its commit for deleting the file.
    private func plan(
        _ rows: [CSVRows.Row],
        endingAt end: CSVRows.Position,
        _ upload: GiftImport,
        _ layout: ImportLayout,
        _ snapshot: Snapshot
    ) async throws -> Batch {
        var batch = Batch(upload: upload)
        batch.upload.position = end
        if rows.isEmpty { batch.upload.status = .done }
        let reader = ImportRowReader(layout, in: upload.currency, at: upload.createdAt)
        let candidates = rows.compactMap { row -> Candidate? in
            if case .gift(let entry) = reader.read(row) { Candidate(entry, upload.event, context.secrets) } else { nil }
        }
        let new = try await withoutBooked(candidates, &batch, snapshot)
        if new.isEmpty { return batch }

        let organization = upload.organization
        var contacts = try await knownContacts(new.compactMap(\.identity), of: organization, snapshot)
        var changed: [DonorDigest] = []
        var seen: Set<DonorDigest> = []
        var ids = try await context.services.ids.mint(2 * new.count).sorted()[...]
        for candidate in new {
            if let identity = candidate.identity, let details = candidate.entry.donor {
                if seen.insert(identity).inserted { changed.append(identity) }
                if contacts[identity] == nil {
                    let contact = DonorContact(DonorContactID(ids.removeFirst()), details, importID: upload.id)
                    contacts[identity] = contact
                    batch.puts.append((DonorKeys.identity(identity, of: organization), DonorReference(contact.id)))
                }
            }
            var gift = OfflineGift(
                OfflineGiftID(ids.removeFirst()),
                candidate.entry,
                from: candidate.identity.flatMap { contacts[$0]?.id },
                to: upload.event,
                of: organization,
                in: upload.currency,
                at: snapshot.timestamp.instant
            )
            (gift.importID, gift.row) = (upload.id, candidate.digest)
            if let identity = candidate.identity { contacts[identity]?.add(gift) }
            batch.gifts.append(gift)
            batch.amount += gift.money.amount
        }
        for contact in changed.compactMap({ contacts[$0] }) {
            batch.puts.append((DonorKeys.contact(contact.id, of: organization), contact))
        }
        batch.count = new.count
        batch.upload.booked += batch.count
        batch.upload.bookedSum += batch.amount
        return batch
    }

    private struct Candidate {
        let entry: OfflineGiftEntry
        let identity: DonorDigest?
        /// The key of its ``ImportedRow``.
        let digest: DonorDigest

        init(_ entry: OfflineGiftEntry, _ event: EventID, _ secrets: any SecretMaker) {
            self.entry = entry
            identity = entry.donor?.identity(secrets)
            let text = "\(event) \(entry.date) \(entry.amount) \(entry.reference ?? "")"
            digest = secrets.donorDigest(of: Array(text.utf8), after: identity ?? .zero)
        }
    }

    /// Counts the candidates in their ``ImportedRow``, and returns the new ones.
    private func withoutBooked(
        _ candidates: [Candidate],
        _ batch: inout Batch,
        _ snapshot: Snapshot
    ) async throws -> [Candidate] {
        let upload = batch.upload
        let keys = candidates.map { DonorKeys.row($0.digest, of: upload.organization) }
        let stored = try await snapshot.optionalRecords(ImportedRow.self, at: keys)
        var rows: [DonorDigest: ImportedRow] = [:]
        let new = zip(candidates, stored).filter { candidate, stored in
            rows[candidate.digest, default: stored ?? ImportedRow(upload.id)].meet(in: upload.id)
        }
        for (candidate, key) in zip(candidates, keys) {
            if let row = rows.removeValue(forKey: candidate.digest) { batch.puts.append((key, row)) }
        }
        batch.upload.skipped += candidates.count - new.count
        return new.map(\.0)
    }

    private func knownContacts(
        _ identities: [DonorDigest],
        of organization: OrganizationID,
        _ snapshot: Snapshot
    ) async throws -> [DonorDigest: DonorContact] {
        let keys = identities.map { DonorKeys.identity($0, of: organization) }
        let known = zip(identities, try await snapshot.optionalRecords(DonorReference.self, at: keys))
            .compactMap { identity, entry in entry.map { (identity, DonorContactID($0.id)) } }
        let found: [Stored<DonorContact>] = try await snapshot.records(
            at: known.map { DonorKeys.contact($1, of: organization) }
        )
        return Dictionary(zip(known.map(\.0), found.map(\.record))) { first, _ in first }
    }
}
