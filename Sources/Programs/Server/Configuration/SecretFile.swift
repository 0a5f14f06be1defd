import FoundationEssentials
import Glibc

// The compiler attributes `stat` to whichever C module it has loaded first.
#if canImport(CNIOLinux)
import CNIOLinux
#endif

/// A small file that only its owner may read.
enum SecretFile {
    /// A validation error. `rule` is worded to follow the file's name.
    struct Unusable: Error, Equatable {
        let rule: String
    }

    private static let maxBytes = 64 << 10

    static func read(_ path: String) throws(Unusable) -> Data {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw Unusable(rule: "cannot be read") }
        defer { close(file) }
        var status = stat()
        guard fstat(file, &status) == 0, status.st_mode & S_IFMT == S_IFREG else {
            throw Unusable(rule: "is not a regular file")
        }
        guard status.st_mode & 0o077 == 0 else {
            throw Unusable(rule: "can be read or changed by others: chmod 600 \(path)")
        }
        guard status.st_size <= maxBytes else { throw Unusable(rule: "is larger than \(maxBytes) bytes") }
        var text = [UInt8](repeating: 0, count: maxBytes)
        let count = Glibc.read(file, &text, text.count)
        guard count >= 0 else { throw Unusable(rule: "cannot be read") }
        return Data(text[..<count])
    }
}

/// Secrets that sign inbound mail: `{"secrets": ["…"]}`. All are accepted, which allows rotation.
struct InboundSecrets: Equatable {
    let secrets: [String]

    private static let bytes = 16...200

    /// Reads the file, which must be accessible only to its owner.
    init(path: String) throws(SecretFile.Unusable) { try self.init(text: SecretFile.read(path)) }

    init(text: Data) throws(SecretFile.Unusable) {
        guard let members = try? JSONDecoder().decode([String: [String]].self, from: text),
            members.count == 1, let secrets = members["secrets"], !secrets.isEmpty,
            secrets.allSatisfy({ Self.bytes.contains($0.utf8.count) })
        else {
            throw .init(
                rule:
                    "must be {\"secrets\": [\"…\"]}, each \(Self.bytes.lowerBound) to \(Self.bytes.upperBound) bytes"
            )
        }
        self.secrets = secrets
    }
}
