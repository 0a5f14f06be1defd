/// A point in the life of a disk: a batch of its log that was synced during one run of its node.
package struct Watermark: Hashable, Sendable {
    /// A random number that names the run.
    package let run: UInt64
    /// The batch's sequence number.
    package let batch: UInt64

    func encode(into bytes: inout [UInt8]) {
        bytes.appendFixed(run)
        bytes.appendNumber(batch)
    }
}

extension Watermark {
    init(from reader: inout FieldReader) throws(FieldError) {
        run = try reader.fixed("run", as: UInt64.self)
        batch = try reader.number("batch")
    }
}

/// A disk's identity and its recent runs, by which peers tell it from an older copy of itself.
///
/// A batch number alone would not do: a copy that keeps running passes the original's number.
///
///     original   ──── run a ────┬──── run b ──────●      a peer remembers ●
///     copy                      └──── run c ──────────────▶      run b is not in its history, however far it gets
package struct DiskHistory: Hashable, Sendable {
    /// The identity of the log.
    let disk: UInt64
    /// The last batch before each of the latest runs, oldest first. Never empty.
    private(set) var starts: [Watermark]
    /// The last batch that is known to be synced.
    var synced: UInt64

    private static let maxStarts = 32

    init(disk: UInt64, start: Watermark) {
        self.disk = disk
        starts = [start]
        synced = start.batch
    }

    package var watermark: Watermark { Watermark(run: starts[starts.count - 1].run, batch: synced) }

    mutating func begin(_ start: Watermark) {
        starts = starts.suffix(Self.maxStarts - 1) + [start]
        synced = start.batch
    }

    /// Whether the disk has everything that it had at the watermark. Of the time before the oldest run that it
    /// remembers, only the batch number can be checked.
    func includes(_ watermark: Watermark) -> Bool {
        guard let index = starts.firstIndex(where: { $0.run == watermark.run }) else {
            return watermark.batch <= starts[0].batch
        }
        return watermark.batch <= (index + 1 < starts.count ? starts[index + 1].batch : synced)
    }

    func encode(into bytes: inout [UInt8]) {
        bytes.appendFixed(disk)
        bytes.appendNumber(synced)
        bytes.appendNumber(starts.count)
        for start in starts { start.encode(into: &bytes) }
    }

    init(from reader: inout FieldReader) throws(FieldError) {
        disk = try reader.fixed("disk", as: UInt64.self)
        synced = try reader.number("synced batch")
        starts = []
        for _ in 0..<(try reader.count("runs", upTo: Self.maxStarts)) { starts.append(try Watermark(from: &reader)) }
        guard !starts.isEmpty else { throw FieldError("runs", "must not be empty") }
    }
}
