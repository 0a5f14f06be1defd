import BackupFormat
import Crypto
import DomainCore
import FoundationEssentials
import KVStore

/// The part of a rehearsal's backup that a live cluster starts with. It is written and restored like any other backup.
struct CarriedBackup: BackupSource {
    let entries: [EntryPage.Entry]
    /// Names what people must enter again; nil if there is nothing.
    let notice: String?
    private let manifest: BackupManifest

    init(of rehearsal: BackupChain, capabilities: [any Capability.Type] = Galactl.capabilities) throws {
        precondition(!capabilities.isEmpty, "without the capabilities, nothing would be carried over")
        var reader = ChainReader(rehearsal)
        var carryOver = CarryOver(capabilities)
        while let row = try reader.next() {
            let content: StoredEntry.Content
            switch row.content {
            case .bytes(let value): content = .bytes(Array(value))
            // The domain's counters are dropped or computed again.
            case .counter(let sum) where row.key.first != KeySpace.domain: content = .counter(sum)
            default: continue
            }
            let entry = StoredEntry(content, version: Timestamp(row.version))
            try carryOver.read(EntryPage.Entry(key: Array(row.key), entry: entry))
        }
        manifest = rehearsal.manifest
        entries = try carryOver.finish {
            let key = Curve25519.Signing.PrivateKey()
            return (Array(key.rawRepresentation), Array(key.publicKey.rawRepresentation))
        }
        let lost = carryOver.toSetUpAgain.joined(separator: ", ")
        notice = lost.isEmpty ? nil : "Not carried over, so set them up again if they were no tests: \(lost)."
    }

    @discardableResult
    func write(to storage: any BackupStorage, key: SymmetricKey? = nil) async throws -> BackupManifest {
        try await BackupWriter(source: self, storage: storage, base: nil, key: key).run()
    }

    func status() -> BackupStatus { BackupStatus(manifest) }

    func page(at timestamp: String, from key: [UInt8], upTo end: [UInt8]) throws -> BackupPage {
        guard timestamp == manifest.timestamp else { throw SnapshotExpired() }
        var bytes = BackupPage.header(next: nil)
        for item in entries where !item.key.lexicographicallyPrecedes(key) {
            let content: BackupRow.Content =
                switch item.entry.content {
                case .bytes(let value): .bytes(value[...])
                case .counter(let sum): .counter(sum)
                }
            BackupRow(key: item.key[...], version: item.entry.version.rawValue, content).encode(into: &bytes)
        }
        return try BackupPage(bytes)
    }

    func changes(in range: BackupRange, after cursor: UInt64, through: UInt64) throws -> BackupChangesPage {
        throw SnapshotExpired()
    }

    func complete(_ timestamp: String, disk: String?) {}
}
