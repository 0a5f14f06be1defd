import Raft

/// An in-memory disk that loses unsynced data and supports fault injection.
///
/// All choices derive from the seed. A machine runs as a series of incarnations. `kill()` ends the process and keeps
/// the page cache. `losePower()` ends it and keeps only synced data, plus a random subset of the other sectors and
/// directory entries. Handles from an earlier incarnation fail every call, because a dead process cannot write.
///
///     write ──▶ page cache ──synchronize──▶ durable
///                   └──── losePower: each sector and name is kept or lost ──────┘
///
/// Media faults (bit flips, lost files, unreadable sectors) affect the durable state immediately. Device faults (failed
/// or ignored syncs, misdirected or torn writes) are armed here and affect later calls.
public final class SimulatedDisk {
    /// How much unsynced data survives a power loss.
    public enum Survival: Sendable {
        /// None of it.
        case nothing
        /// All of it, as if the kernel had just written everything back.
        case everything
        /// Each sector and directory entry survives with probability 1/2.
        case some
    }

    /// The maximum total size of all files, or nil for no limit.
    public var capacityBytes: Int?
    /// While true, syncs report success without making anything durable.
    public var liesAboutSynchronization = false
    /// The number of mutating or syncing calls so far. Each is a possible target for `powerFails(atOperation:)`.
    public private(set) var operations = 0

    private var directories: [String: SimulatedDirectory.Names] = [:]
    private var generator: SeededGenerator
    private(set) var incarnation = 0
    private var isOff = false
    private var powerFailure: Int?
    private var synchronizationsUntilFailure: Int?
    private var misdirectionSectors: Int?
    private var tearsNextWrite = false

    public init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

    /// Returns a handle to the directory at `path`, durably creating it on first use.
    public func directory(_ path: String) -> any DiskDirectory {
        SimulatedDirectory(disk: self, names: names(path))
    }

    // MARK: Incarnations

    /// Simulates a process crash: handles become invalid, but the page cache survives.
    public func kill() {
        incarnation += 1
        isOff = false
        powerFailure = nil
    }

    /// Simulates a power loss and restart. If `survival` is nil, it is chosen at random.
    public func losePower(_ survival: Survival? = nil) {
        kill()
        let survival = survival ?? [.nothing, .everything, .some, .some][generator.draw(below: 4)]
        for path in directories.keys.sorted() { directories[path]?.losePower(survival, &generator) }
    }

    /// Schedules a power failure during the given operation (see `operations`), which may or may not take effect. It
    /// and all later operations throw `DiskError.poweredOff` until `losePower()` is called.
    public func powerFails(atOperation operation: Int) { powerFailure = operation }

    // MARK: Device faults

    /// Fails one sync after `count` successful ones. Its dirty sectors are marked clean without being written.
    public func failSynchronization(after count: Int = 0) { synchronizationsUntilFailure = count }

    /// Disarms all faults that have not yet fired.
    public func mendsItself() {
        synchronizationsUntilFailure = nil
        misdirectionSectors = nil
        tearsNextWrite = false
        powerFailure = nil
    }

    /// Shifts the next write by `sectors` sectors.
    public func misdirectNextWrite(bySectors sectors: Int) { misdirectionSectors = sectors }

    /// Makes the next write drop some of its sectors but report success.
    public func tearNextWrite() { tearsNextWrite = true }

    // MARK: Media faults

    /// Durably XORs the byte at `offset` of a file with `mask`.
    public func corrupt(_ path: String, _ name: String, at offset: Int, mask: UInt8) {
        names(path).visible[name]?.corrupt(at: offset, mask: mask)
    }

    /// Durably overwrites bytes of a file.
    public func overwrite(_ path: String, _ name: String, at offset: Int, with bytes: [UInt8]) {
        names(path).visible[name]?.overwrite(at: offset, with: bytes)
    }

    /// Makes reads of the sector at `offset` of a file fail until it is rewritten.
    public func makeUnreadable(_ path: String, _ name: String, at offset: Int) {
        names(path).visible[name]?.makeUnreadable(at: offset)
    }

    /// Durably truncates a file.
    public func shorten(_ path: String, _ name: String, to size: Int) {
        names(path).visible[name]?.shorten(to: size)
    }

    /// Durably deletes a file.
    public func delete(_ path: String, _ name: String) {
        names(path).visible[name] = nil
        names(path).durable[name] = nil
    }

    /// Durably swaps the names of two files.
    public func swap(_ path: String, _ first: String, _ second: String) {
        names(path).swap(first, second)
    }

    // MARK: Inspection

    /// Returns a directory's file names in ascending order, as a running process sees them.
    public func fileNames(_ path: String) -> [String] { names(path).visible.keys.sorted() }

    /// Returns a file's contents as a running process sees them.
    public func contents(_ path: String, _ name: String) -> [UInt8]? { names(path).visible[name]?.contents }

    /// Returns an independent disk with a new seed, whose durable state is this disk's current contents.
    public func copy(seed: UInt64) -> SimulatedDisk {
        let twin = SimulatedDisk(seed: seed)
        for path in directories.keys.sorted() { twin.directories[path] = directories[path]?.copy() }
        return twin
    }

    // MARK: Support for handles

    private func names(_ path: String) -> SimulatedDirectory.Names {
        if let known = directories[path] { return known }
        let new = SimulatedDirectory.Names()
        directories[path] = new
        return new
    }

    func checkAlive(_ incarnation: Int) throws(DiskError) {
        if isOff || incarnation != self.incarnation { throw .poweredOff }
    }

    /// Counts and performs an operation. If power fails during it, it takes effect with probability 1/2.
    func operate(_ incarnation: Int, _ body: () throws(DiskError) -> Void) throws(DiskError) {
        try checkAlive(incarnation)
        operations += 1
        guard operations == powerFailure else { return try body() }
        isOff = true
        if generator.draw(below: 2) == 0 { try body() }
        throw .poweredOff
    }

    /// Returns the outcome of the next sync.
    func synchronizationOutcome() -> Synchronization {
        if let count = synchronizationsUntilFailure {
            synchronizationsUntilFailure = count == 0 ? nil : count - 1
            if count == 0 { return .fails }
        }
        return liesAboutSynchronization ? .lies : .works
    }

    enum Synchronization {
        case works
        case fails
        case lies
    }

    /// Returns the faults for a write of `sectors` sectors: how far it is shifted and which sectors are dropped.
    func writeOutcome(sectors: Int) -> (shift: Int, dropped: [Bool]) {
        let shift = misdirectionSectors ?? 0
        misdirectionSectors = nil
        guard tearsNextWrite else { return (shift, []) }
        tearsNextWrite = false
        let kept = generator.draw(below: sectors)
        return (shift, (0..<sectors).map { $0 >= kept })
    }

    func checkFreeSpace(for bytes: Int, _ operation: String) throws(DiskError) {
        guard bytes > 0, let capacityBytes else { return }
        if usedBytes + bytes > capacityBytes { throw .noSpace(operation: operation) }
    }

    /// The total size of all files.
    public var usedBytes: Int {
        directories.keys.sorted().reduce(0) { $0 + (directories[$1]?.bytes ?? 0) }
    }
}

extension SeededGenerator {
    /// Returns a value in `0..<bound`. The standard library's algorithm is avoided because it may change between
    /// versions.
    mutating func draw(below bound: Int) -> Int { Int(next().multipliedFullWidth(by: UInt64(bound)).high) }
}
