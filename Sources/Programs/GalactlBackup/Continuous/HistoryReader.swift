import BackupFormat
package import Crypto

/// Turns a full backup and the checkpoints after it into an ordinary chain.
///
/// The changes are in commit order, and a restore needs key order. They are sorted in runs of bounded size, which become
/// temporary incremental backups under a key that only this process has.
package struct HistoryReader {
    private static let concurrentReads = 8
    /// This many runs of one size are merged, which bounds the length of the chain.
    private static let mergedRuns = 8

    let history: BackupHistory
    let key: SymmetricKey?
    private let runBytes: Int
    package var progress: (_ files: Int) -> Void = { _ in }
    package var keysProgress: (_ keys: Int) -> Void = { _ in }

    package init(history: BackupHistory, key: SymmetricKey?, runBytes: Int = 64 << 20) {
        self.history = history
        self.key = key
        self.runBytes = runBytes
    }

    package func chain(for plan: HistoryIndex.Plan) throws -> BackupChain {
        let full = try history.openFull(at: plan.full, key: key)
        var level = full.manifest.level
        var runs: [(folder: BackupFolder, size: Int)] = []
        var buffer = ChangeBuffer()
        var files = 0
        var bytes = 0
        for names in plan.checkpoints.flatMap(\.fileNames).batches(of: Self.concurrentReads) {
            for result in names.mapOnThreads({ [history, key] name in Result { try history.read(name, key: key) } }) {
                let file = try result.get()
                level = max(level, file.level)
                bytes += file.sizeBytes
                for row in file.rows { buffer.add(row) }
                if buffer.bytes >= runBytes { try spill(&buffer, to: &runs, like: full.manifest) }
            }
            files += names.count
            progress(files)
        }
        if buffer.bytes > 0 { try spill(&buffer, to: &runs, like: full.manifest) }
        let manifest = BackupManifest(
            cluster: history.cluster,
            level: level,
            timestamp: String(plan.timestamp),
            time: BackupTime.text(milliseconds: plan.milliseconds),
            base: nil,
            encryption: nil,
            files: full.manifest.files
        )
        var chain = BackupChain(uncounted: runs.reversed().map(\.folder) + [full], as: manifest)
        chain.logBytes = bytes
        return chain
    }

    private func spill(
        _ buffer: inout ChangeBuffer,
        to runs: inout [(folder: BackupFolder, size: Int)],
        like manifest: BackupManifest
    ) throws {
        var rows = buffer.take().makeIterator()
        runs.append((try Self.run(like: manifest) { rows.next() }, 1))
        while let size = runs.last?.size, runs.count(where: { $0.size == size }) == Self.mergedRuns {
            let folders = runs.suffix(Self.mergedRuns).reversed().map(\.folder)
            var reader = ChainReader(BackupChain(uncounted: folders, as: manifest))
            let merged = try Self.run(like: manifest) { try reader.nextRow() }
            runs.removeLast(Self.mergedRuns)
            runs.append((merged, size * Self.mergedRuns))
        }
    }

    private static func run(like model: BackupManifest, _ next: () throws -> BackupRow?) throws -> BackupFolder {
        var manifest = model
        manifest.files = []
        var folder = BackupFolder(try ScratchStorage(), manifest, BackupCipher(SymmetricKey(size: .bits256)))
        var file = BackupFolder.Draft(lower: BackupManifest.firstKey)
        func cut(before key: [UInt8]) throws {
            let stored = try folder.store(file, upTo: key, range: 0, number: folder.manifest.files.count)
            folder.append(stored)
            file = BackupFolder.Draft(lower: key)
        }
        while let row = try next() {
            // A reader holds one file of each run.
            if file.content.count >= BackupFolder.fileBytes / mergedRuns { try cut(before: Array(row.key)) }
            file.append(row)
        }
        try cut(before: BackupManifest.endKey)
        return folder
    }
}
