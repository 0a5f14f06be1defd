import Raft

/// Reads a log's files, from the catalog to the last batch, and makes the recovered state durable.
struct LogRecoverer {
    private let directory: any DiskDirectory
    /// The highest feature level that this binary supports.
    private let newest: FeatureLevel
    private var names: [String]
    private(set) var replay = Replay()
    private(set) var segments: [Segment] = []

    init(directory: any DiskDirectory, newest: FeatureLevel) throws(LogError) {
        self.directory = directory
        self.newest = newest
        names = try onDisk { () throws(DiskError) in try directory.list() }
    }

    /// Whether no log was ever fully created here, in which case nothing can have been acknowledged.
    func isUninitialized() throws(LogError) -> Bool {
        if try readCatalog().state != nil { return false }
        let numbers = segmentNumbers
        guard let last = numbers.last else { return true }
        guard last == 1 else { return false }
        return try !holdsCommits(1, identity: guessIdentity())
    }

    /// Replays the log and deletes files that are not part of it.
    mutating func run() throws(LogError) -> Catalog {
        guard !(try isUninitialized()) else { throw .missing }
        var catalog = try openCatalog()
        let isIntact = replay.damage.isEmpty
        // A crash during a catalog update may have left the new state only in the page cache. Make it durable before
        // trusting it, because files are deleted based on it.
        if isIntact { try onDisk { () throws(DiskError) in try catalog.rewrite() } }
        let range = catalog.state.oldest...catalog.state.newest
        try removeFiles(outside: range)
        let files = try openSegments(range, identity: catalog.identity)
        for (index, file) in files.enumerated() {
            let next = index + 1 < files.count ? files[index + 1] : nil
            try run(file, next: next, identity: catalog.identity)
        }
        replay.settle()
        if !isIntact {
            try onDisk { () throws(DiskError) in try catalog.rewrite() }
        }
        return catalog
    }

    // MARK: Catalog

    private func readCatalog() throws(LogError) -> Catalog.Found {
        let found = try onDisk { () throws(DiskError) in
            do throws(DiskError) {
                let file = try directory.open(LogFileName.catalog)
                return Catalog.find(in: try file.read(Catalog.bytes, at: 0), upTo: newest)
            } catch {
                switch error {
                case .notFound, .device: return Catalog.find(in: [], upTo: newest)
                default: throw error
                }
            }
        }
        if let level = found.unknownLevel { throw .unknownLevel(level, known: newest) }
        return found
    }

    /// Opens the catalog, or rebuilds it from the existing segments if it is not intact.
    private mutating func openCatalog() throws(LogError) -> Catalog {
        let found = try readCatalog()
        if found.isIntact, let state = found.state, let identity = found.identity,
            !(try holdsCommits(state.newest + 1, identity: identity))
        {
            let file = try onDisk { () throws(DiskError) in try directory.open(LogFileName.catalog) }
            return Catalog(file: file, identity: identity, level: found.level, state: state)
        }
        replay.report(.catalog, segment: 0, offset: 0)
        let numbers = segmentNumbers
        var known = found.identity
        if known == nil { known = try guessIdentity() }
        guard let identity = known, let oldest = numbers.first, let newest = numbers.last
        else { throw .damaged(LogDamage(kind: .catalog, segment: 0, offset: 0, groups: [])) }
        let name = LogFileName.catalog
        let exists = names.contains(name)
        let file = try onDisk { () throws(DiskError) in
            let file = exists ? try directory.open(name) : try directory.create(name)
            if !exists { try directory.synchronize() }
            return file
        }
        return Catalog(
            file: file,
            identity: identity,
            level: max(found.level, try newestSegmentLevel()),
            state: Catalog.State(oldest: oldest, newest: newest, generation: found.state?.generation ?? 0)
        )
    }

    private func guessIdentity() throws(LogError) -> UInt64? {
        for number in segmentNumbers {
            for (name, kind) in [
                (LogFileName.segment(number), FileHeader.Kind.segment), (LogFileName.manifest(number), .manifest),
            ] {
                if let header = try header(of: name, kind) { return header.identity }
            }
        }
        return nil
    }

    /// Returns the log's feature level from its segments. Raising the level always starts a new segment.
    private func newestSegmentLevel() throws(LogError) -> FeatureLevel {
        var level = FeatureLevel.first
        for number in segmentNumbers {
            level = max(level, try header(of: LogFileName.segment(number), .segment)?.level ?? .first)
        }
        return level
    }

    /// Returns a file's header, or nil if the file is missing or the header is damaged.
    private func header(of name: String, _ kind: FileHeader.Kind) throws(LogError) -> FileHeader? {
        let outcome = FileHeader.decode(try read(name, upTo: FileHeader.bytes), kind: kind, upTo: newest)
        if case .unknown(let level) = outcome { throw .unknownLevel(level, known: newest) }
        return outcome.header
    }

    private var segmentNumbers: [UInt64] {
        var numbers: [UInt64] = []
        for number in names.compactMap(LogFileName.number(of:)).sorted() where numbers.last != number {
            numbers.append(number)
        }
        return numbers
    }

    /// Whether a segment has a batch after its roster, which rules out that a crash interrupted its creation.
    private func holdsCommits(_ number: UInt64, identity: UInt64?) throws(LogError) -> Bool {
        let name = LogFileName.segment(number)
        guard names.contains(name) else { return false }
        guard let identity else { return false }
        // A higher level than the catalog's is not an error here. It means that a crash interrupted raising the level.
        let header = FileHeader.decode(try read(name, upTo: FileHeader.bytes), kind: .segment, upTo: newest).header
        return try onDisk { () throws(DiskError) in
            let reader = try SectorReader(
                file: try directory.open(name),
                format: SectorFormat(identity: identity, segment: number)
            )
            let scanner = SegmentScanner(reader: reader, capacity: reader.sectors)
            guard let header else { return try scanner.batch(from: 2, above: 0, below: nil) != nil }
            return try scanner.batch(from: 1, above: header.third, below: nil) != nil
        }
    }

    // MARK: Segments

    private mutating func removeFiles(outside range: ClosedRange<UInt64>) throws(LogError) {
        let leftovers = names.filter { name in
            guard let number = LogFileName.number(of: name) else { return false }
            return !range.contains(number)
        }
        guard !leftovers.isEmpty else { return }
        try onDisk { () throws(DiskError) in
            for name in leftovers { try directory.remove(name) }
            try directory.synchronize()
        }
        names.removeAll { leftovers.contains($0) }
    }

    /// A segment's files as found on disk.
    private struct Files {
        let number: UInt64
        let file: (any DiskFile)?
        let header: FileHeader?
        let manifest: Manifest

        var firstSequence: UInt64? { header?.third ?? manifest.firstSequence }
    }

    private mutating func openSegments(_ range: ClosedRange<UInt64>, identity: UInt64) throws(LogError) -> [Files] {
        var files: [Files] = []
        for number in range {
            let name = LogFileName.segment(number)
            let manifestBytes = try read(LogFileName.manifest(number), upTo: LogFormat.manifestBytes)
            let manifest = Manifest(bytes: manifestBytes, identity: identity, segment: number)
            if manifest.firstSequence == nil || manifest.roster == nil {
                replay.report(.ledger, segment: number, offset: 0)
            }
            guard names.contains(name) else {
                replay.report(.segmentMissing, segment: number, offset: 0)
                files.append(Files(number: number, file: nil, header: nil, manifest: manifest))
                continue
            }
            let file = try onDisk { () throws(DiskError) in try directory.open(name) }
            var header = try header(of: name, .segment)
            if header?.identity != identity || header?.first != number { header = nil }
            if header == nil { replay.report(.segmentHeader, segment: number, offset: 0) }
            files.append(Files(number: number, file: file, header: header, manifest: manifest))
        }
        return files
    }

    private mutating func run(_ files: Files, next: Files?, identity: UInt64) throws(LogError) {
        let format = SectorFormat(identity: identity, segment: files.number)
        guard let file = files.file else {
            segments.append(Segment(number: files.number, file: nil, format: format, usedSectors: 0))
            return runMissing(files, limit: next?.firstSequence)
        }
        let reader = try onDisk { () throws(DiskError) in try SectorReader(file: file, format: format) }
        let scanner = SegmentScanner(
            reader: reader,
            capacity: files.header.map { Int(clamping: $0.second) / SectorFormat.bytes } ?? reader.sectors
        )
        if next == nil, reader.sectors < scanner.capacity {
            replay.report(.segmentShort, segment: files.number, offset: reader.sectors * SectorFormat.bytes)
        }
        var segment = SegmentReplay(
            number: files.number,
            scanner: scanner,
            manifest: files.manifest,
            limit: next?.firstSequence,
            isNewest: next == nil
        )
        var known = files.firstSequence
        if known == nil { known = try firstSequence(scanner) }
        let first = known ?? replay.lastSequence + 1
        let damageBefore = replay.damage.count
        try onDisk { () throws(DiskError) in try segment.run(from: first, into: &replay) }
        var used = reader.sectors
        if next == nil {
            if let batch = segment.lastWhole { try makeDurable(batch, file, format) }
            try makeDurable(manifest: files.number)
            if replay.damage.count == damageBefore { used = segment.end }
        }
        segments.append(Segment(number: files.number, file: file, format: format, usedSectors: used))
    }

    /// Returns the sequence number of the first batch found. Used if both the header and the manifest are lost.
    private func firstSequence(_ scanner: SegmentScanner) throws(LogError) -> UInt64? {
        try onDisk { () throws(DiskError) in
            try scanner.batch(from: 1, above: replay.lastSequence, below: nil)?.sequence
        }
    }

    /// Replays a segment whose file is missing from its manifest. The next segment's roster, if any, supersedes the
    /// result.
    private mutating func runMissing(_ files: Files, limit: UInt64?) {
        if let roster = files.manifest.roster { replay.take(roster: roster.attestations, sequence: roster.sequence) }
        var sequence = max(files.firstSequence ?? 0, replay.lastSequence) + 1
        while sequence < limit ?? .max, let record = files.manifest.record(sequence) {
            replay.apply(lost: record.attestations, sequence: sequence, segment: files.number, offset: 0)
            sequence += 1
        }
        guard sequence != limit else { return }
        // Batches after the manifest's last record are unknown, unless the log was closed there.
        if files.manifest.closedAfter != sequence - 1 {
            replay.loseUnattested(sequence: sequence, segment: files.number, offset: 0)
            if let limit, limit > sequence + 1 {
                replay.loseUnattested(sequence: limit - 1, segment: files.number, offset: 0)
            }
        }
        replay.sawDurable(sequence)
    }

    /// Rewrites and syncs the last batch. If the previous process died after a failed sync, the page cache holds the
    /// batch but considers it clean and would never write it.
    private func makeDurable(_ batch: ScannedBatch, _ file: any DiskFile, _ format: SectorFormat) throws(LogError) {
        let count = BatchHeader.bytes + batch.header.attestationBytes + batch.header.recordBytes
        let image = format.frame(Array(batch.bytes.prefix(count)), sequence: batch.header.sequence, start: batch.start)
        try onDisk { () throws(DiskError) in
            try file.write(image, at: batch.start * SectorFormat.bytes)
            try file.synchronize()
        }
    }

    private func makeDurable(manifest number: UInt64) throws(LogError) {
        let name = LogFileName.manifest(number)
        guard names.contains(name) else { return }
        try onDisk { () throws(DiskError) in try directory.open(name).synchronize() }
    }

    /// Returns the first `limit` bytes of a file, or no bytes if it is missing or unreadable.
    private func read(_ name: String, upTo limit: Int) throws(LogError) -> [UInt8] {
        guard names.contains(name) else { return [] }
        return try onDisk { () throws(DiskError) in
            do throws(DiskError) {
                let file = try directory.open(name)
                return try file.read(min(limit, try file.size()), at: 0)
            } catch {
                guard case .device = error else { throw error }
                return []
            }
        }
    }
}

/// A log file that holds records.
struct Segment {
    let number: UInt64
    /// Nil when the file is missing.
    let file: (any DiskFile)?
    let format: SectorFormat
    /// The number of sectors written.
    var usedSectors: Int

    var usedBytes: Int { usedSectors * SectorFormat.bytes }
}

/// Runs a disk operation and wraps its error in a `LogError`.
func onDisk<Value>(_ work: () throws(DiskError) -> Value) throws(LogError) -> Value {
    do throws(DiskError) {
        return try work()
    } catch {
        throw .disk(error)
    }
}
