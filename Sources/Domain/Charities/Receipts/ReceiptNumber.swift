import DomainCore

/// The number on a receipt or statement. It is unique within an organization.
package enum ReceiptNumber: Hashable, Sendable, LosslessStringConvertible {
    /// A position in the organization's series, such as `R-000012`. The series skips numbers only after a restore or a
    /// recovery that may have lost documents (``NumberSeries``).
    case serial(UInt64)
    /// The id of a donation or an offline gift that is anonymous, or older than the register. Only the replacements of
    /// an anonymous gift's receipt have a later revision: `7279647727795843072-2`.
    case id(UInt64, revision: UInt64 = 1)

    package init?(_ text: String) {
        let parts = text.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count <= 2, let last = parts.last.flatMap({ UInt64($0) }) else { return nil }
        if parts[0].uppercased() == "R" {
            self = .serial(last)
        } else if let id = UInt64(parts[0]), last > 0 {
            self = .id(id, revision: parts.count == 1 ? 1 : last)
        } else {
            return nil
        }
    }

    package var description: String {
        switch self {
        case .serial(let number): "R-" + Digits.text(Int(clamping: number), 6)
        case .id(let id, let revision): revision == 1 ? "\(id)" : "\(id)-\(revision)"
        }
    }

    /// The number as two integers. A serial number has revision 0.
    var parts: (revision: UInt64, value: UInt64) {
        switch self {
        case .serial(let number): (0, number)
        case .id(let id, let revision): (revision, id)
        }
    }
}

extension RecordReader {
    mutating func receiptNumbers(_ field: Int) throws(RecordError) -> [ReceiptNumber] {
        try texts(field).map { text throws(RecordError) in
            guard let number = ReceiptNumber(text) else { throw RecordError("field \(field) is not a receipt number") }
            return number
        }
    }
}
