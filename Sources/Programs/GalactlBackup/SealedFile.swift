import Crypto
import FoundationEssentials

/// A file that is complete in itself, unlike those that a manifest lists.
///
///     {"format": 1, "encryption": …} │ newline │ LZ4 frame, encrypted if there is a key
///     the frame holds:  label │ zero byte │ content
///
/// The label binds the content to its place, so a file cannot pass for another one.
enum SealedFile {
    private struct Header: Codable {
        var format = 1
        let encryption: BackupCipher.Parameters?
    }

    private static let bytesLimit = 32 << 20

    static func write(
        _ content: [UInt8],
        label: String,
        to name: String,
        in storage: any BackupStorage,
        key: SymmetricKey?
    ) throws {
        let cipher = key.map { BackupCipher($0) } ?? .none
        let header = [UInt8](try JSONEncoder().encode(Header(encryption: cipher.parameters)))
        let body = try cipher.seal(LZ4Frame.compress(Array(label.utf8) + [0] + content))
        try storage.write(header + [UInt8(ascii: "\n")] + body, to: name)
    }

    /// Returns the content and the size of a file; nil if it does not exist.
    static func read(
        _ name: String,
        label: String,
        in storage: any BackupStorage,
        key: SymmetricKey?
    ) throws(Failure) -> (content: ArraySlice<UInt8>, sizeBytes: Int)? {
        guard let bytes = try storage.read(name, limit: bytesLimit) else { return nil }
        let path = storage.path(of: name)
        let damaged = Failure.failed("\(path) was changed or cut")
        guard let end = bytes.firstIndex(of: UInt8(ascii: "\n")),
            let header = try? JSONDecoder().decode(Header.self, from: Data(bytes[..<end]))
        else { throw damaged }
        guard header.format == 1 else {
            throw .failed("\(path) has format \(header.format), which needs a newer galactl")
        }
        let cipher = try BackupCipher.matching(header.encryption, key: key, of: path)
        guard let frame = cipher.open(Array(bytes[(end + 1)...])),
            let content = LZ4Frame.decompress(frame, limit: bytesLimit)
        else { throw damaged }
        let prefix = Array(label.utf8) + [0]
        guard content.starts(with: prefix) else { throw .failed("\(path) was renamed, or belongs to another backup") }
        return (content.dropFirst(prefix.count), bytes.count)
    }
}
