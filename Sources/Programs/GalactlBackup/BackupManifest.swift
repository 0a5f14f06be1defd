import Crypto
import FoundationEssentials

/// The table of contents of a backup. It is written last, so a folder without it holds no backup. Until then, the same
/// content is in `progress.json`, with the files so far.
package struct BackupManifest: Codable, Equatable {
    /// The backup that an incremental one builds on.
    struct Base: Codable, Equatable {
        /// Where it was when this backup was made.
        let location: String
        /// Its manifest's checksum.
        let checksum: String
    }

    /// The rows of one key range. The bounds are in hexadecimal, and encrypted like the files: keys contain names.
    struct File: Codable, Equatable {
        let name: String
        let from: String
        let upTo: String
        let rows: Int
        let bytes: Int
        let sha256: String
    }

    package static let name = "manifest.json"
    static let progressName = "progress.json"
    /// The bounds of the store's key space.
    package static let firstKey: [UInt8] = [0x01]
    package static let endKey: [UInt8] = [0xFF]
    private static let currentFormat = 1
    package static let bytesLimit = 256 << 20

    var format = currentFormat
    package let cluster: String
    package var level: Int
    package let timestamp: String
    package let time: String
    /// The number of keys at the timestamp, including those that are only in the base.
    package var keys = 0
    let base: Base?
    let encryption: BackupCipher.Parameters?
    var files: [File] = []
    /// Covers all other members; see ``BackupCipher/checksum(_:)``.
    var checksum = ""

    /// The size of this backup's files, without its base.
    package var bytes: Int { files.reduce(0) { $0 &+ $1.bytes } }

    /// An unambiguous form that does not depend on how the JSON is written.
    private var canonical: [UInt8] {
        var fields = ["\(format)", cluster, "\(level)", timestamp, time, "\(keys)"]
        fields += [base?.location, base?.checksum, encryption?.salt, encryption?.keyCheck].map { $0 ?? "" }
        for file in files { fields += [file.name, file.from, file.upTo, "\(file.rows)", "\(file.bytes)", file.sha256] }
        return fields.flatMap { "\($0.utf8.count):\($0)".utf8 }
    }

    mutating func write(to name: String, in storage: any BackupStorage, _ cipher: BackupCipher) throws {
        checksum = cipher.checksum(canonical)
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        try storage.write([UInt8](encoder.encode(self)) + [UInt8(ascii: "\n")], to: name)
    }

    /// Reads a manifest without a key, and without checking it. Returns nil if it is missing or cannot be parsed.
    package static func unchecked(in storage: any BackupStorage) throws(Failure) -> Self? {
        guard let bytes = try storage.read(name, limit: bytesLimit),
            let manifest = try? JSONDecoder().decode(Self.self, from: Data(bytes))
        else { return nil }
        return S3Storage.isPlain(manifest.cluster[...]) ? manifest : nil
    }

    /// Reads and authenticates a manifest. Returns nil if the file does not exist.
    static func read(
        _ name: String,
        in storage: any BackupStorage,
        key: SymmetricKey?
    ) throws(Failure) -> (manifest: BackupManifest, cipher: BackupCipher)? {
        struct Header: Decodable { let format: Int }
        guard let text = try storage.read(name, limit: bytesLimit).map({ Data($0) }) else { return nil }
        let path = storage.path(of: name)
        if let format = try? JSONDecoder().decode(Header.self, from: text).format, format > currentFormat {
            throw .failed("\(path) has format \(format), which needs a newer galactl")
        }
        guard let manifest = try? JSONDecoder().decode(Self.self, from: text) else {
            throw .failed("\(path) was changed or cut: it is not a manifest")
        }
        let cipher = try BackupCipher.matching(manifest.encryption, key: key, of: path)
        guard cipher.checksum(manifest.canonical) == manifest.checksum else {
            throw .failed("\(path) was changed: its checksum is wrong")
        }
        return (manifest, cipher)
    }
}
