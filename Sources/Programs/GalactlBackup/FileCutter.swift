import BackupFormat

/// Turns the keys of one range of a snapshot into files of the rows that differ from the base.
///
/// One task at a time may use it.
final class FileCutter: @unchecked Sendable {
    /// A file ends at this size, or after this many keys, so that a backup with few changes records its progress.
    struct Limits {
        var bytes = BackupFolder.fileBytes
        var keys = 500_000
    }

    let range: BackupRange
    /// The first key of the next page; nil at the end of the range.
    private(set) var next: [UInt8]?
    private let folder: BackupFolder
    private let number: Int
    private let limits: Limits
    private var base: ChainReader
    /// The base's first row that has not been compared yet.
    private var old: BackupRow?
    private var file: BackupFolder.Draft
    private var fileCount = 0
    private var stored: [BackupFolder.StoredFile] = []

    /// - Parameter number: Begins the names of the files.
    init(_ range: BackupRange, number: Int, of folder: BackupFolder, base: BackupChain?, _ limits: Limits) {
        self.range = range
        self.number = number
        self.folder = folder
        self.limits = limits
        self.base = ChainReader(base, from: range.lower)
        next = range.lower
        file = BackupFolder.Draft(lower: range.lower)
    }

    /// Returns the files that the page has completed, and the number of its keys.
    func add(_ page: BackupPage) throws -> (files: [BackupFolder.StoredFile], keys: Int) {
        if next == range.lower { old = try base.next() }
        var reader = page.rows
        var keys = 0
        while let row = try reader.next(), row.key.lexicographicallyPrecedes(range.upper) {
            try deleteOld(below: row.key)
            try cutIfFull(before: row.key)
            keys += 1
            file.keys += 1
            if old != row { file.append(row) }
            if old?.key == row.key { old = try base.next() }
        }
        next = page.next.flatMap { $0.lexicographicallyPrecedes(range.upper) ? $0 : nil }
        if next == nil {
            try deleteOld(below: range.upper[...])
            try cut(before: range.upper)
        }
        defer { stored = [] }
        return (stored, keys)
    }

    /// Completes the range from the last row of each key that was written since the base, in key order.
    func add(changes: [BackupRow]) throws -> (files: [BackupFolder.StoredFile], keys: Int) {
        old = try base.next()
        var keys = 0
        for row in changes {
            keys += try keepOld(below: row.key)
            try cutIfFull(before: row.key)
            let existed = old?.key == row.key
            let exists = row.content != .deleted
            if exists ? old != row : existed { file.append(row) }
            if existed { old = try base.next() }
            keys += exists ? 1 : 0
            file.keys += exists ? 1 : 0
        }
        keys += try keepOld(below: range.upper[...])
        try cut(before: range.upper)
        next = nil
        defer { stored = [] }
        return (stored, keys)
    }

    /// Counts the base's keys below a key as unchanged, and returns their number.
    private func keepOld(below key: ArraySlice<UInt8>) throws -> Int {
        var keys = 0
        while let kept = old, kept.key.lexicographicallyPrecedes(key) {
            try cutIfFull(before: kept.key)
            keys += 1
            file.keys += 1
            old = try base.next()
        }
        return keys
    }

    private func deleteOld(below key: ArraySlice<UInt8>) throws {
        while let gone = old, gone.key.lexicographicallyPrecedes(key) {
            try cutIfFull(before: gone.key)
            file.append(BackupRow(key: gone.key, version: 0, .deleted))
            old = try base.next()
        }
    }

    private func cutIfFull(before key: ArraySlice<UInt8>) throws {
        if file.content.count >= limits.bytes || file.keys >= limits.keys { try cut(before: Array(key)) }
    }

    private func cut(before key: [UInt8]) throws {
        fileCount += 1
        stored.append(try folder.store(file, upTo: key, range: number, number: fileCount))
        file = BackupFolder.Draft(lower: key)
    }
}
