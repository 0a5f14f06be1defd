package import BackupFormat
package import Crypto

/// A backup and the backups that it builds on, which together hold every key at its timestamp.
package struct BackupChain {
    package typealias Locator = (String) throws -> any BackupStorage

    /// A reader holds one file of each backup in memory.
    static let lengthLimit = 32

    /// The newest first.
    let folders: [BackupFolder]

    package private(set) var manifest: BackupManifest
    /// False while the manifest lacks the number of keys.
    private var isCounted = true
    private var isVerified = false
    /// The size of the checkpoints' files that the chain was made from.
    var logBytes = 0
    /// The size of all keys and values, once it is verified.
    package private(set) var rowBytes = 0

    /// The size of the stored files, without a base's.
    package var bytes: Int { manifest.bytes + logBytes }

    /// Joins folders whose keys ``verified(progress:)`` has yet to count.
    init(uncounted folders: [BackupFolder], as manifest: BackupManifest) {
        self.folders = folders
        self.manifest = manifest
        isCounted = false
    }

    /// Reads and checks the manifests.
    package init(_ storage: any BackupStorage, key: SymmetricKey?, locate: Locator) throws {
        guard var folder = try BackupFolder(storage, from: BackupManifest.name, key: key) else {
            throw Failure.failed("\(storage.path(of: BackupManifest.name)) is missing: there is no complete backup")
        }
        var folders = [folder]
        while let base = folder.manifest.base {
            guard folders.count < Self.lengthLimit else {
                throw Failure.failed("\(storage.location) is invalid: it has too many bases")
            }
            folder = try Self.find(base, of: folder, key: key, locate: locate)
            folders.append(folder)
        }
        self.folders = folders
        manifest = folders[0].manifest
    }

    /// Looks for a base beside its successor first, so that backups can be moved together.
    private static func find(
        _ base: BackupManifest.Base,
        of folder: BackupFolder,
        key: SymmetricKey?,
        locate: Locator
    ) throws -> BackupFolder {
        let own = folder.storage.location
        let sibling =
            String(own[...(own.lastIndex(of: "/") ?? own.startIndex)])
            + (base.location.split(separator: "/").last ?? "")
        var reasons: [String] = []
        for location in sibling == base.location ? [sibling] : [sibling, base.location] {
            do {
                let found = try BackupFolder(locate(location), from: BackupManifest.name, key: key)
                if let found, found.manifest.checksum == base.checksum { return found }
                reasons.append(
                    "\(location)/\(BackupManifest.name) " + (found == nil ? "is missing" : "belongs to another backup")
                )
            } catch let failure as Failure {
                reasons.append(failure.description)
            }
        }
        throw Failure.failed("the base of \(own) is not available: " + reasons.joined(separator: "; "))
    }

    /// Reads everything that a restore would, unless that has been done.
    ///
    /// - Throws: A failure that names every bad file.
    package func verified(progress: (_ keys: Int) -> Void = { _ in }) throws(Failure) -> BackupChain {
        if isVerified { return self }
        var reader = ChainReader(self)
        var keys = 0
        var rowBytes = 0
        do throws(Failure) {
            while let row = try reader.next() {
                keys += 1
                rowBytes += row.sizeBytes
                if keys.isMultiple(of: 4_096) { progress(keys) }
            }
        } catch {
            var damage: [String] = []
            for folder in folders { damage += try folder.damage() }
            throw damage.isEmpty ? error : .failed(damage.joined(separator: "\n"))
        }
        guard keys == manifest.keys || !isCounted else {
            let path = folders[0].storage.path(of: BackupManifest.name)
            throw .failed("\(path) is invalid: it counts \(manifest.keys) keys, but the files hold \(keys)")
        }
        var chain = self
        chain.manifest.keys = keys
        chain.rowBytes = rowBytes
        chain.isVerified = true
        return chain
    }
}

/// Merges a chain into the keys at its timestamp, in order. For each key, the newest backup that has a row decides.
package struct ChainReader {
    private struct Cursor {
        let folder: BackupFolder
        let start: [UInt8]
        var nextFile: Int
        var rows: [BackupRow] = []
        var index = 0

        mutating func peek() throws(Failure) -> BackupRow? {
            while index == rows.count {
                guard nextFile < folder.manifest.files.count else { return nil }
                rows = []
                index = 0
                rows = try folder.rows(ofFile: nextFile)
                index = rows.firstIndex { !$0.key.lexicographicallyPrecedes(start) } ?? rows.count
                nextFile += 1
            }
            return rows[index]
        }
    }

    private var cursors: [Cursor]

    /// - Parameter chain: Nil for no keys at all.
    package init(_ chain: BackupChain?, from start: [UInt8] = BackupManifest.firstKey) {
        cursors = chain?.folders.map { Cursor(folder: $0, start: start, nextFile: $0.file(containing: start)) } ?? []
    }

    /// Returns the next key that exists, or nil at the end.
    package mutating func next() throws(Failure) -> BackupRow? {
        while let row = try nextRow() {
            if case .deleted = row.content { continue }
            return row
        }
        return nil
    }

    /// Returns the next row, which may be a deletion.
    mutating func nextRow() throws(Failure) -> BackupRow? {
        var least: BackupRow?
        for index in cursors.indices {
            guard let row = try cursors[index].peek() else { continue }
            if least.map({ row.key.lexicographicallyPrecedes($0.key) }) ?? true { least = row }
        }
        guard let least else { return nil }
        for index in cursors.indices where try cursors[index].peek()?.key == least.key { cursors[index].index += 1 }
        return least
    }
}
