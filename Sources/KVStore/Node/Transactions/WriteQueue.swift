/// Shares a rate of bytes among writers, so that the heaviest waits first.
///
/// An admitted write adds to its writer's debt, and the rate pays off all debts in equal parts. Writes wait, in order,
/// while their own writer's debt exceeds a burst. A writer that stays within its share therefore never waits.
struct WriteQueue<Write> {
    private struct Writer {
        let name: [UInt8]
        var debt = 0
        var waiting: [(write: Write, bytes: Int)] = []
    }

    enum Verdict {
        case admitted, queued, refused
    }

    /// Those with a debt or a waiting write.
    private var writers: [Writer] = []
    private var waitingBytes = 0
    /// Nil while there is no limit.
    private(set) var bytesPerTick: Int?

    static var maxBytes: Int { 64 << 20 }
    static var maxWritesOfWriter: Int { 1_024 }

    private var burstBytes: Int { bytesPerTick.map { 4 * $0 } ?? .max }

    mutating func offer(_ write: Write, bytes: Int, by name: [UInt8]) -> Verdict {
        guard let index = writers.firstIndex(where: { $0.name == name }) else {
            writers.append(Writer(name: name, debt: bytes))
            return .admitted
        }
        if writers[index].waiting.isEmpty, writers[index].debt <= burstBytes {
            writers[index].debt += bytes
            return .admitted
        }
        guard waitingBytes + bytes <= Self.maxBytes, writers[index].waiting.count < Self.maxWritesOfWriter else {
            return .refused
        }
        writers[index].waiting.append((write, bytes))
        waitingBytes += bytes
        return .queued
    }

    func first(by name: [UInt8], where matches: (Write) -> Bool) -> Write? {
        writers.first { $0.name == name }?.waiting.first { matches($0.write) }?.write
    }

    /// Removes and returns waiting writes, which add to no debt.
    mutating func removeAll(where matches: (Write) -> Bool) -> [Write] {
        var removed: [Write] = []
        for index in writers.indices {
            for (write, bytes) in writers[index].waiting where matches(write) {
                removed.append(write)
                waitingBytes -= bytes
            }
            writers[index].waiting.removeAll { matches($0.write) }
        }
        return removed
    }

    /// Advances time at the given rate, and returns the writes that are admitted.
    mutating func tick(bytesPerTick: Int?) -> [Write] {
        self.bytesPerTick = bytesPerTick
        payDebts(bytesPerTick ?? .max)
        var admitted: [Write] = []
        for index in writers.indices {
            while writers[index].debt <= burstBytes, !writers[index].waiting.isEmpty {
                let (write, bytes) = writers[index].waiting.removeFirst()
                writers[index].debt += bytes
                waitingBytes -= bytes
                admitted.append(write)
            }
        }
        writers.removeAll { $0.debt == 0 }
        return admitted
    }

    /// The smallest debts go first, so that the others get the unused parts of their shares.
    private mutating func payDebts(_ bytes: Int) {
        writers.sort { $0.debt < $1.debt }
        var remaining = bytes
        for index in writers.indices {
            let paid = min(writers[index].debt, remaining / (writers.count - index))
            writers[index].debt -= paid
            remaining -= paid
        }
    }
}
