import BackupFormat
package import Crypto

/// Makes a backup, or continues an interrupted one.
///
/// Several partitions are read at once, each into files of its own. An incremental backup reads only the changes since
/// its base if the cluster still has them. Otherwise it compares all keys with the base, which finds deletions of any age.
/// Either way it reads the whole base, to count the keys and to check that it is intact.
package struct BackupWriter {
    package static let defaultConcurrency = 4
    /// Progress is stored for each of the first files, and then at this interval, because it grows with their number.
    private static let progressInterval = Duration.seconds(10)
    /// The changes of a range are sorted in memory. A range with more is compared instead.
    private static let maxChangeBytes = 32 << 20

    let source: any BackupSource
    let storage: any BackupStorage
    let base: BackupChain?
    let key: SymmetricKey?
    /// Nil for the present.
    package var timestamp: UInt64?
    package var concurrency = defaultConcurrency
    var limits = FileCutter.Limits()
    package var progress: (_ keys: Int) -> Void = { _ in }
    package var notice: (String) -> Void = { _ in }

    package init(source: any BackupSource, storage: any BackupStorage, base: BackupChain?, key: SymmetricKey?) {
        self.source = source
        self.storage = storage
        self.base = base
        self.key = key
    }

    package func run() async throws -> BackupManifest {
        let status = try await source.status()
        let unfinished = try BackupFolder(storage, from: BackupManifest.progressName, key: key)
        if let refusal = try refusal(status, unfinished) { throw Failure.failed(refusal) }
        if let time = status.brokenAt, timestamp == nil {
            notice("Warning: `galactl verify` found broken rules as of \(time). This backup will have them too.")
        }
        if let unfinished {
            if let manifest = try await resume(unfinished, status) { return manifest }
            if try hasManifest() { throw Failure.failed("\(storage.location) already holds a backup") }
            notice("The interrupted backup from \(unfinished.manifest.time) cannot be continued. Starting again.")
            try BackupFolder(storage, from: BackupManifest.progressName, key: key)?.discard()
        }
        let start = unfinished == nil ? status : try await source.status()
        let cipher = key.map { BackupCipher($0) } ?? .none
        let manifest = BackupManifest(
            cluster: start.cluster,
            level: start.level,
            timestamp: timestamp.map { String($0) } ?? start.timestamp,
            time: timestamp.map(BackupTime.text(of:)) ?? start.time,
            base: baseReference,
            encryption: cipher.parameters
        )
        do {
            if timestamp != nil, try await !hasKeys(at: manifest.timestamp) {
                throw Failure.failed("the cluster had no data at \(manifest.time)")
            }
            return try await write(BackupFolder(storage, manifest, cipher), start)
        } catch is SnapshotExpired {
            let remedy = timestamp == nil ? "repeat the command" : "choose a later time"
            throw Failure.failed("the cluster has collected the data from \(manifest.time); \(remedy)")
        }
    }

    private var baseReference: BackupManifest.Base? {
        base.map { BackupManifest.Base(location: $0.folders[0].storage.location, checksum: $0.manifest.checksum) }
    }

    private func hasManifest() throws -> Bool { try storage.has(BackupManifest.name) }

    private func refusal(_ status: BackupStatus, _ unfinished: BackupFolder?) throws -> String? {
        // A run that was interrupted after its manifest has left the progress file too.
        if unfinished?.isComplete != true, try hasManifest() {
            return "\(storage.location) already holds a backup; give each backup a folder of its own"
        }
        if let other = unfinished?.manifest,
            other.cluster != status.cluster || other.base?.checksum != baseReference?.checksum
        {
            return "\(storage.location) holds an unfinished backup of another cluster or with another --base"
        }
        guard let base else { return nil }
        if base.manifest.cluster != status.cluster {
            return "--base is a backup of cluster \(base.manifest.cluster), not of \(status.cluster)"
        }
        if base.folders.count >= BackupChain.lengthLimit {
            return "--base is the last of \(BackupChain.lengthLimit) backups in a chain; make a full backup"
        }
        return nil
    }

    /// Returns nil if the backup cannot be continued.
    private func resume(_ folder: BackupFolder, _ status: BackupStatus) async throws -> BackupManifest? {
        guard timestamp == nil || timestamp == UInt64(folder.manifest.timestamp) else { return nil }
        do {
            guard try await hasKeys(at: folder.manifest.timestamp), try await isIntact(folder) else { return nil }
            notice("Continuing the backup from \(folder.manifest.time).")
            return try await write(folder, status)
        } catch is SnapshotExpired {
            return nil
        }
    }

    /// Reads an interrupted backup back, which can take longer than its pin lasts.
    private func isIntact(_ folder: BackupFolder) async throws -> Bool {
        for files in Array(folder.manifest.files.indices).batches(of: Self.defaultConcurrency) {
            guard try await blocking({ try folder.damage(ofFiles: files) }).isEmpty else { return false }
            try await Self.renewPin(of: folder.manifest.timestamp, in: source, at: BackupManifest.firstKey)
        }
        return true
    }

    /// Any page renews the pin, so this reads a single key.
    private static func renewPin(of timestamp: String, in source: any BackupSource, at key: [UInt8]) async throws {
        _ = try await source.page(at: timestamp, from: key, upTo: key + [0])
    }

    /// A cluster that was created again under the same name is empty at every earlier timestamp.
    private func hasKeys(at timestamp: String) async throws -> Bool {
        var next: [UInt8]? = BackupManifest.firstKey
        while let from = next {
            var page = try await source.page(at: timestamp, from: from, upTo: BackupManifest.endKey)
            if try page.rows.next() != nil { return true }
            next = page.next
        }
        return false
    }

    private func write(_ begun: BackupFolder, _ status: BackupStatus) async throws -> BackupManifest {
        let timestamp = begun.manifest.timestamp
        var folder = begun
        if !begun.isComplete {
            try await blocking { try begun.removeUnlisted() }
            folder = try await copy(status.ranges(from: begun.end), into: begun, after: cursor(begun, status))
        }
        // Otherwise a storage that loses data would keep the age of the latest backup low.
        let damage = try await blocking { [folder] in try folder.damage() }
        guard damage.isEmpty else { throw Failure.failed(damage.joined(separator: "\n")) }
        // The level may have risen just before the timestamp, without this node knowing yet.
        try folder.writeManifest(level: await source.status().level)
        do {
            try await source.complete(timestamp, disk: storage.disk)
        } catch {
            notice("The backup is complete, but the cluster could not record that: \(error)")
        }
        folder.removeLeftover(BackupManifest.progressName)
        return folder.manifest
    }

    /// Returns the base's timestamp if the cluster's changes after it lead to the backup. They do not if the cluster has
    /// lost writes that the base has.
    private func cursor(_ begun: BackupFolder, _ status: BackupStatus) -> UInt64? {
        guard let text = base?.manifest.timestamp, text == status.base,
            let cursor = UInt64(text), cursor < UInt64(begun.manifest.timestamp) ?? 0
        else { return nil }
        return cursor
    }

    /// Returns nil if the changes have expired or are too many.
    private static func changes(
        of source: any BackupSource,
        in range: BackupRange,
        after cursor: UInt64?,
        through timestamp: String
    ) async throws -> [BackupRow]? {
        guard var next = cursor, let through = UInt64(timestamp) else { return nil }
        // Changes pin nothing, and the comparison may still need the timestamp.
        try await renewPin(of: timestamp, in: source, at: range.lower)
        var buffer = ChangeBuffer()
        do {
            while buffer.bytes < maxChangeBytes {
                let page = try await source.changes(in: range, after: next, through: through)
                var rows = page.rows
                while let row = try rows.next() { buffer.add(row) }
                guard let later = page.next else { return buffer.take() }
                next = later
            }
        } catch is SnapshotExpired {
            return nil
        }
        return nil
    }

    /// Each task copies one page, or all changes of a range. Files join the manifest in key order, whatever the order in
    /// which they are written.
    private func copy(
        _ ranges: [BackupRange],
        into begun: BackupFolder,
        after cursor: UInt64?
    ) async throws -> BackupFolder {
        // Each range holds one file of every base in memory.
        let concurrency = max(1, concurrency / (base?.folders.count ?? 1))
        var pending = Array(ranges.enumerated().reversed())
        var folder = begun
        var waiting: [[UInt8]: BackupFolder.StoredFile] = [:]
        var keys = begun.manifest.keys
        var due = ContinuousClock.now
        try await withThrowingTaskGroup(of: (FileCutter, [BackupFolder.StoredFile], Int).self) { group in
            func nextRange() -> FileCutter? {
                pending.popLast().map {
                    FileCutter(
                        $0.element,
                        number: begun.manifest.files.count + $0.offset,
                        of: begun,
                        base: base,
                        limits
                    )
                }
            }
            var ready = (0..<concurrency).compactMap { _ in nextRange() }
            while true {
                while let cutter = ready.popLast(), let from = cutter.next {
                    group.addTask { [source] in
                        let range = cutter.range
                        let timestamp = begun.manifest.timestamp
                        if from == range.lower,
                            let rows = try await Self.changes(of: source, in: range, after: cursor, through: timestamp)
                        {
                            let added = try await blocking { try cutter.add(changes: rows) }
                            return (cutter, added.files, added.keys)
                        }
                        let page = try await source.page(at: timestamp, from: from, upTo: range.upper)
                        let added = try await blocking { try cutter.add(page) }
                        return (cutter, added.files, added.keys)
                    }
                }
                guard let (cutter, files, count) = try await group.next() else { return }
                try Task.checkCancellation()
                if let next = cutter.next == nil ? nextRange() : cutter { ready.append(next) }
                keys += count
                progress(keys)
                for file in files { waiting[file.range.lower] = file }
                guard waiting[folder.end] != nil else { continue }
                while let file = waiting.removeValue(forKey: folder.end) { folder.append(file) }
                guard folder.isComplete || folder.manifest.files.count < 100 || ContinuousClock.now >= due else {
                    continue
                }
                try await blocking { [folder] in try folder.writeProgress() }
                due = .now + Self.progressInterval
            }
        }
        return folder
    }
}
