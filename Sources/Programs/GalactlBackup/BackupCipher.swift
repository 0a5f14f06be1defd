import BackupFormat
package import Crypto
import FoundationEssentials
import GalaText

/// Protects one backup: with AES-256-GCM and an HMAC of its manifest, or, without a key, with a SHA-256 of its manifest.
///
/// The manifest has each file's SHA-256, so it also binds the files to their backup and their position.
package struct BackupCipher {
    /// The manifest's description of the encryption.
    struct Parameters: Codable, Equatable {
        /// Random, so that each backup has keys of its own.
        let salt: String
        /// Tells a wrong key from a changed manifest.
        let keyCheck: String
    }

    static let none = BackupCipher()
    private static let keyBytes = 32

    let parameters: Parameters?
    private let keys: (files: SymmetricKey, manifest: SymmetricKey)?

    private init() {
        parameters = nil
        keys = nil
    }

    /// - Parameter salt: That of an existing backup; nil for a new one.
    init(_ key: SymmetricKey, salt: String? = nil) {
        let salt = salt ?? SymmetricKey(size: .bits128).withUnsafeBytes { $0.hexadecimal }
        func derive(_ purpose: String) -> SymmetricKey {
            HKDF<SHA256>.deriveKey(
                inputKeyMaterial: key,
                salt: Array(salt.utf8),
                info: Array("gala backup \(purpose)".utf8),
                outputByteCount: Self.keyBytes
            )
        }
        parameters = Parameters(salt: salt, keyCheck: derive("key check").withUnsafeBytes { $0.prefix(8).hexadecimal })
        keys = (derive("files"), derive("manifest"))
    }

    /// Returns the cipher of an existing file, if the key is its own.
    static func matching(_ stored: Parameters?, key: SymmetricKey?, of path: String) throws(Failure) -> BackupCipher {
        switch (stored, key) {
        case (nil, nil): return .none
        // Otherwise anybody who can write to the storage could substitute a backup of their own.
        case (nil, _?): throw .failed("\(path) is not encrypted, but --key-file was given")
        case (_?, nil): throw .failed("\(path) is encrypted: give its key with --key-file")
        case (let parameters?, let key?):
            let cipher = BackupCipher(key, salt: parameters.salt)
            guard cipher.parameters == parameters else { throw .failed("\(path) is encrypted with another key") }
            return cipher
        }
    }

    /// Reads a key file, which holds 64 hexadecimal digits.
    package static func key(inFile path: String) throws(Failure) -> SymmetricKey {
        guard let text = try? Data(contentsOf: URL(filePath: path)) else {
            throw .usage("--key-file \(path) cannot be read")
        }
        let digits = String(decoding: text, as: UTF8.self).filter { !$0.isWhitespace }
        guard let bytes = [UInt8](hexadecimal: digits), bytes.count == keyBytes else {
            throw .usage("--key-file \(path) must hold 64 hexadecimal digits, as from `openssl rand -hex 32`")
        }
        return SymmetricKey(data: bytes)
    }

    /// Returns the nonce, the ciphertext and the tag.
    func seal(_ bytes: [UInt8]) throws(Failure) -> [UInt8] {
        guard let keys else { return bytes }
        guard let sealed = try? AES.GCM.seal(bytes, using: keys.files).combined else {
            throw .failed("the data cannot be encrypted")
        }
        return [UInt8](sealed)
    }

    /// Returns nil if the bytes are not authentic.
    func open(_ bytes: [UInt8]) -> [UInt8]? {
        guard let keys else { return bytes }
        return (try? AES.GCM.open(AES.GCM.SealedBox(combined: bytes), using: keys.files)).map { [UInt8]($0) }
    }

    func checksum(_ bytes: [UInt8]) -> String {
        guard let keys else { return SHA256.hash(data: bytes).hexadecimal }
        return HMAC<SHA256>.authenticationCode(for: bytes, using: keys.manifest).hexadecimal
    }
}
