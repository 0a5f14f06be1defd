import DomainAccounts
import DomainCore
import DomainDonors

/// Identifies a line across an organization's files.
///
/// The id is a digest of the line, with a random key for each organization, and the line's occurrence among equal
/// lines. The running balance is not in the digest, because banks reorder the lines of a day. Nor is the header row,
/// because a bank that adds a column would then repeat the year's lines. Two accounts whose files have no account
/// number are therefore told apart only by their balances.
package struct LineID: Hashable, Sendable {
    /// The digest of ``ImportRowReader/content(of:_:)``, under the organization's ``LineKey``.
    let digest: UInt64
    /// Numbers the lines of one file that have the same content, from 0. See ``LineCounter``.
    var occurrence: Int
}

extension LineID: LosslessStringConvertible {
    package var description: String { "\(String(digest, radix: 36))-\(occurrence)" }

    package init?(_ text: String) {
        let parts = text.split(separator: "-")
        guard parts.count == 2, let digest = UInt64(parts[0], radix: 36), let occurrence = Int(parts[1]) else {
            return nil
        }
        self.init(digest: digest, occurrence: occurrence)
    }
}

/// An organization's random key for digests of lines and payers. The key is created before the first decision is
/// stored, so an organization without a key needs no lookups of decisions.
struct LineKey {
    private let key: DonorDigest
    private let secrets: any SecretMaker

    init?(_ book: ContactBook?, _ secrets: any SecretMaker) {
        guard let bytes = book?.lineKey else { return nil }
        key = DonorDigest(bytes: bytes)
        self.secrets = secrets
    }

    func digest(of bytes: some Sequence<UInt8>) -> UInt64 { secrets.donorDigest(of: Array(bytes), after: key).short }
}

extension ImportRowReader {
    /// Returns the facts that identify a row, or nil if the row cannot be read. Stored digests depend on this format.
    ///
    /// The facts do not depend on the cause, the file's notations, or the order of its columns.
    func content(of reading: RowClassifier.Reading, _ cells: [String]) -> [UInt8]? {
        reading.content ?? reading.payment.map { content(of: $0, isUnpaid: reading.role == .unpaid, cells) }
    }

    /// Returns the distinct ways in which earlier imports may have read a row, if they used another encoding.
    func otherReadings(of row: CSVRows.Row) -> [CSVRows.Row] {
        // A node of level 8 would book a row in Unicode again, although the preview has shown it as known.
        row.legacyCells.isEmpty && layout.rules?.isFromLevel9 == true ? row.readingsBeforeUnicode : row.otherReadings
    }

    /// Returns the facts that rows have in other encodings, by line number. Rows in ASCII have no entry.
    func contentsInOtherEncodings(of rows: [ImportAnalysis.ReadRow]) -> [Int: [[UInt8]]] {
        var classifier = RowClassifier(self)
        var contents: [Int: [[UInt8]]] = [:]
        for (row, reading) in rows {
            for other in otherReadings(of: row) {
                guard var misread = classifier.read(other) else { continue }
                // Staff's answers about values apply only to the spelling that they have seen.
                misread.role = reading.role
                misread.payment?.isNegative = reading.payment?.isNegative == true
                if let found = content(of: misread, other.cells ?? []) { contents[row.line, default: []].append(found) }
            }
        }
        return contents
    }

    func content(of payment: ImportedPayment, isUnpaid: Bool, _ cells: [String]) -> [UInt8] {
        let entry = payment.entry
        let id = payment.transactionID ?? ""
        let day = !id.isEmpty && TransactionSlots.isFromGateway(id) ? 0 : payment.writtenDate.daysSince1970
        var bytes: [UInt8] = []
        bytes.reserveCapacity(96)
        bytes.append(isUnpaid ? 2 : payment.isNegative ? 1 : 0)
        bytes += currency.code.utf8
        withUnsafeBytes(of: (Int64(day).bigEndian, entry.amount.bigEndian)) { bytes += $0 }
        bytes.appendFolded(statement.account(in: cells))
        // Two platforms may both number their payments from 1.
        if id.utf8.count >= 8 { return bytes + id.utf8 }
        let note = statement.hasBankHeaders && entry.note != payment.description ? entry.note : nil
        let name = statement.partyIndex == nil ? entry.donor?.name : nil
        for text in [name, payment.description, entry.donor?.email, entry.reference, note, id] {
            if let text { bytes.appendFolded(text) }
        }
        return bytes
    }
}

extension [UInt8] {
    /// Ignores case, accents, spacing and punctuation, and the leading zeros that a spreadsheet drops.
    fileprivate mutating func appendFolded(_ text: String) {
        let start = count
        for byte in (text.utf8.allSatisfy { $0 < 0x80 } ? text : text.searchable).utf8 {
            switch byte {
            case UInt8(ascii: "0"): if count > start { append(byte) }
            case UInt8(ascii: "A")...UInt8(ascii: "Z"): append(byte | 0x20)
            case UInt8(ascii: "1")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "z"), 0x80...: append(byte)
            default: break
            }
        }
        if count > start { append(0) }
    }
}
