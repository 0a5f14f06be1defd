import BackupFormat
import Crypto
import GalaText

/// One backup, without its base. A file is its rows, compressed and then encrypted.
struct BackupFolder {
    /// The rows of a file that has not been written yet.
    struct Draft {
        let lower: [UInt8]
        private(set) var content: [UInt8] = []
        private(set) var rows = 0
        /// The number of keys in its range that exist at the backup's timestamp.
        var keys = 0

        init(lower: [UInt8]) { self.lower = lower }

        mutating func append(_ row: BackupRow) {
            row.encode(into: &content)
            rows += 1
        }
    }

    /// A file that has been written, and that the manifest does not list yet.
    struct StoredFile {
        let range: BackupRange
        let keys: Int
        fileprivate let entry: BackupManifest.File
    }

    /// A file ends with the first row that takes its content beyond this size.
    static let fileBytes = 8 << 20
    /// Bounds the memory for a file of an untrusted backup.
    private static let fileBytesLimit = 2 * fileBytes

    let storage: any BackupStorage
    private(set) var manifest: BackupManifest
    private let cipher: BackupCipher
    /// The first key of each file, and then the end of the last one's range.
    private var bounds = [BackupManifest.firstKey]

    /// The first key that no file covers.
    var end: [UInt8] { bounds[bounds.count - 1] }
    var isComplete: Bool { end == BackupManifest.endKey }

    /// Begins a backup.
    init(_ storage: any BackupStorage, _ manifest: BackupManifest, _ cipher: BackupCipher) {
        self.storage = storage
        self.manifest = manifest
        self.cipher = cipher
    }

    /// Opens a backup by its manifest or its progress file. Returns nil if that does not exist.
    init?(_ storage: any BackupStorage, from name: String, key: SymmetricKey?) throws(Failure) {
        guard let (manifest, cipher) = try BackupManifest.read(name, in: storage, key: key) else { return nil }
        self.init(storage, manifest, cipher)
        let invalid = Failure.failed("\(storage.path(of: name)) is invalid: its ranges have a gap, or a field is wrong")
        guard UInt64(manifest.timestamp) != nil else { throw invalid }
        for file in manifest.files {
            guard S3Storage.isPlain(file.name[...]), 1...Self.fileBytesLimit ~= file.bytes,
                [UInt8](hexadecimal: file.from).flatMap(cipher.open) == end,
                let upper = [UInt8](hexadecimal: file.upTo).flatMap(cipher.open), end.lexicographicallyPrecedes(upper)
            else { throw invalid }
            bounds.append(upper)
        }
        guard isComplete || name != BackupManifest.name else { throw invalid }
    }

    // MARK: Reading

    /// Returns the rows of a file, all of which have been checked.
    func rows(ofFile index: Int) throws(Failure) -> [BackupRow] {
        let file = manifest.files[index]
        let path = storage.path(of: file.name)
        guard let stored = try storage.read(file.name, limit: file.bytes) else { throw .failed("\(path) is missing") }
        if stored.count < file.bytes { throw .failed("\(path) was cut: it has \(stored.count) of \(file.bytes) bytes") }
        guard SHA256.hash(data: stored).hexadecimal == file.sha256 else {
            throw .failed("\(path) was changed: its SHA-256 differs from the manifest's")
        }
        guard let frame = cipher.open(stored), let bytes = LZ4Frame.decompress(frame, limit: Self.fileBytesLimit) else {
            throw .failed("\(path) is invalid: it cannot be decrypted or decompressed")
        }
        var reader = BackupRowReader(bytes[...])
        var rows: [BackupRow] = []
        do throws(MalformedRows) {
            while let row = try reader.next() { rows.append(row) }
        } catch {
            throw .failed("\(path) is invalid: \(error)")
        }
        guard rows.count == file.rows, rows.first?.key.lexicographicallyPrecedes(bounds[index]) != true,
            rows.last?.key.lexicographicallyPrecedes(bounds[index + 1]) != false
        else { throw .failed("\(path) is invalid: its rows are not those of its range") }
        return rows
    }

    /// Returns the index of the file whose range has a key.
    func file(containing key: [UInt8]) -> Int { (bounds.lastIndex { !key.lexicographicallyPrecedes($0) }) ?? 0 }

    /// Reads some files or all, and describes each bad one.
    func damage(ofFiles indices: [Int]? = nil) throws(Failure) -> [String] {
        var damage: [String] = []
        for batch in (indices ?? Array(manifest.files.indices)).batches(of: BackupWriter.defaultConcurrency) {
            for read in batch.mapOnThreads({ index in Result { _ = try rows(ofFile: index) } }) {
                if case .failure(let problem) = try Failure.verdict(of: read.get) { damage.append(problem.description) }
            }
        }
        return damage
    }

    // MARK: Writing

    /// Writes a file. The numbers of its range, and of it within that, only order the names.
    func store(_ draft: Draft, upTo upper: [UInt8], range: Int, number: Int) throws -> StoredFile {
        let stored = try cipher.seal(LZ4Frame.compress(draft.content))
        let digest = SHA256.hash(data: stored).hexadecimal
        // With the digest in the name, no other run can overwrite a file that a manifest lists.
        let name =
            "\(range.padded(to: 6))-\(number.padded(to: 4))-\(digest.prefix(16)).lz4"
            + (manifest.encryption == nil ? "" : ".enc")
        try storage.write(stored, to: name)
        let entry = BackupManifest.File(
            name: name,
            from: try cipher.seal(draft.lower).hexadecimal,
            upTo: try cipher.seal(upper).hexadecimal,
            rows: draft.rows,
            bytes: stored.count,
            sha256: digest
        )
        return StoredFile(range: BackupRange(lower: draft.lower, upper: upper), keys: draft.keys, entry: entry)
    }

    mutating func append(_ file: StoredFile) {
        precondition(file.range.lower == end, "the files of a backup must have no gap")
        manifest.files.append(file.entry)
        manifest.keys += file.keys
        bounds.append(file.range.upper)
    }

    func writeProgress() throws {
        var progress = manifest
        try progress.write(to: BackupManifest.progressName, in: storage, cipher)
    }

    /// Removes the files of an interrupted run that its progress does not list.
    func removeUnlisted() throws {
        let listed = Set(manifest.files.map(\.name))
        let pattern = #/\d{6,}-\d{4,}-[0-9a-f]{16}\.lz4(\.enc)?(\.\d+\.tmp)?/#
        for name in try storage.names() where !listed.contains(name) && name.wholeMatch(of: pattern) != nil {
            removeLeftover(name)
        }
    }

    mutating func writeManifest(level: Int) throws {
        precondition(isComplete, "a manifest must cover all keys")
        manifest.level = max(manifest.level, level)
        try manifest.write(to: BackupManifest.name, in: storage, cipher)
    }

    /// Removes an unfinished backup.
    func discard() {
        for file in manifest.files { removeLeftover(file.name) }
        removeLeftover(BackupManifest.progressName)
    }

    /// Removes a file that no restore reads. A backup must not need the permission to delete, so a file that stays
    /// goes later with its folder.
    func removeLeftover(_ name: String) { try? storage.remove(name) }
}
