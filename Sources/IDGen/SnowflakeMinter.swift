public import DomainCore

/// The state machine that mints IDs from a lease.
///
/// It follows the time passed to it, but never backwards. If the clock steps back, the minter stays at its current
/// millisecond and advances whenever that is exhausted, because waiting for the clock could take long.
///
/// **Homes.** The last six bits of an ID select a ``Home``, so the 4,096 numbers of a millisecond form 64 rows with one
/// column per home:
///
///             home 0   1   2  …  63
///     row 0        0   1   2  …  63       `sequence`: all numbers below it are used
///     row 1       64  65  66  … 127       `nextRow`: a home's rows below it are used
///     …                                   all other numbers are free
///
/// A request for any ID gets the next free number; a request for a home gets the next free row in its column. No number
/// is wasted, and each home's IDs increase regardless of how they were requested.
public struct SnowflakeMinter: Sendable {
    public private(set) var lease: WorkerLease
    /// The lowest millisecond that the next ID can have, since 1970.
    private var millisecond: UInt64
    /// The next number in that millisecond for requests without a home.
    private var sequence: UInt16 = 0
    /// For each home, the row after the last one minted specifically for it, or 0 if there is none.
    private var nextRow = SIMD64<UInt8>.zero
    /// Whether an ID was minted for a specific home in that millisecond.
    private var hasHomes = false

    private static let rowCount = SnowflakeID.sequenceCount / UInt16(Home.count)

    /// The reason why fewer IDs than requested were minted.
    public enum Shortage: Error, Hashable, Sendable {
        /// This millisecond is exhausted. Retry in the next one.
        case waitForNextMillisecond
        /// The lease is exhausted and must be renewed or replaced.
        case leaseIsOver
    }

    public init(_ lease: WorkerLease) {
        self.lease = lease
        millisecond = lease.from
    }

    /// Continues with a renewed lease, which must have the same worker and holder and must not end earlier.
    public mutating func renew(_ lease: WorkerLease) {
        precondition(lease.worker == self.lease.worker, "a renewed lease is of the same worker")
        precondition(lease.token == self.lease.token, "a renewed lease has the same holder")
        precondition(lease.upTo >= self.lease.upTo, "a renewed lease does not end earlier")
        if lease.from > millisecond { begin(lease.from) }
        self.lease = lease
    }

    /// Returns the milliseconds that remain of the lease at `now`.
    public func millisecondsLeft(at now: UInt64) -> UInt64 {
        let position = max(now, millisecond)
        return lease.upTo > position ? lease.upTo - position : 0
    }

    /// Appends IDs until `ids` has `count` elements or there is a shortage. Each is greater than all IDs previously
    /// minted by this method.
    ///
    /// - Parameter now: The estimated cluster time, in milliseconds since 1970.
    /// - Returns: nil if all IDs were minted.
    public mutating func mint(upTo count: Int, into ids: inout [SnowflakeID], at now: UInt64) -> Shortage? {
        if now > millisecond { begin(now) }
        while ids.count < count {
            if sequence == SnowflakeID.sequenceCount {
                if let shortage = leaveMillisecond(at: now) { return shortage }
            }
            guard millisecond < lease.upTo else { return .leaseIsOver }
            if hasHomes { appendFree(upTo: count, to: &ids) } else { appendRun(upTo: count, to: &ids) }
        }
        return nil
    }

    /// Appends an ID for each remaining home, in order, until there is a shortage. Each is greater than all earlier IDs
    /// of its home.
    ///
    /// - Parameters:
    ///   - homes: The homes of all IDs, including those already in `ids`.
    ///   - now: The estimated cluster time, in milliseconds since 1970.
    /// - Returns: nil if all IDs were minted.
    public mutating func mint(homes: [Home], into ids: inout [SnowflakeID], at now: UInt64) -> Shortage? {
        do throws(Shortage) {
            while ids.count < homes.count { ids.append(try mint(of: homes[ids.count], at: now)) }
            return nil
        } catch {
            return error
        }
    }

    /// Mints an ID for a home, greater than all earlier IDs of that home.
    ///
    /// - Parameter now: The estimated cluster time, in milliseconds since 1970.
    public mutating func mint(of home: Home, at now: UInt64) throws(Shortage) -> SnowflakeID {
        if now > millisecond { begin(now) }
        while true {
            guard millisecond < lease.upTo else { throw .leaseIsOver }
            if let number = takeNumber(of: home) { return id(number) }
            if let shortage = leaveMillisecond(at: now) { throw shortage }
        }
    }

    // MARK: Milliseconds

    private mutating func begin(_ millisecond: UInt64) {
        self.millisecond = millisecond
        sequence = 0
        guard hasHomes else { return }
        nextRow = .zero
        hasHomes = false
    }

    /// Advances to the next millisecond, unless the clock is about to.
    private mutating func leaveMillisecond(at now: UInt64) -> Shortage? {
        // A clock at the current millisecond will advance soon. One at an earlier millisecond was set back.
        if now == millisecond { return .waitForNextMillisecond }
        begin(millisecond + 1)
        return nil
    }

    // MARK: Sequence numbers

    private func id(_ number: UInt16) -> SnowflakeID {
        SnowflakeID(milliseconds: millisecond - SnowflakeID.epoch, worker: lease.worker, sequence: number)
    }

    /// Takes the next free number of a home, or returns nil if all of its rows are used.
    private mutating func takeNumber(of home: Home) -> UInt16? {
        let column = UInt16(home.number)
        let columns = UInt16(Home.count)
        // The count of this home's numbers below `sequence`.
        let rowsBelow = (sequence + columns - 1 - column) / columns
        let row = max(UInt16(nextRow[Int(column)]), rowsBelow)
        guard row < Self.rowCount else { return nil }
        nextRow[Int(column)] = UInt8(row + 1)
        hasHomes = true
        return row * columns + column
    }

    /// Appends consecutive IDs. Only valid if none was minted for a specific home in this millisecond.
    private mutating func appendRun(upTo count: Int, to ids: inout [SnowflakeID]) {
        let available = Int(SnowflakeID.sequenceCount - sequence)
        let run = UInt16(min(available, count - ids.count))
        for number in sequence..<sequence + run { ids.append(id(number)) }
        sequence += run
    }

    /// Appends this millisecond's free IDs, skipping those minted for specific homes.
    private mutating func appendFree(upTo count: Int, to ids: inout [SnowflakeID]) {
        let columns = UInt16(Home.count)
        while sequence < SnowflakeID.sequenceCount, ids.count < count {
            if UInt16(nextRow[Int(sequence % columns)]) <= sequence / columns { ids.append(id(sequence)) }
            sequence += 1
        }
    }
}
