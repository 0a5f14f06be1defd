import Raft

/// A log entry that changes which keys a partition owns, or whether it indexes them. From feature level 3 on.
///
///     version 3: 1 byte │ kind: 1 byte │ fields │ later fields
///
///     split      1  configuration index │ handover
///     release    2  child
///     fence      3  descriptor
///     absorb     4  descriptor │ merged descriptor │ page
///     reopen     5  descriptor; from feature level 4 on
///     timeline   8  epoch; from feature level 6 on
///
///     later field 8 of steps 4 and 8 is the ``Timeline``
///
/// A step names the state that it expects and is void in any other, so it needs no id and may be proposed repeatedly.
enum RepartitionStep: Hashable, Sendable {
    /// Gives up the keys of the handover's child, if the configuration is still the one set at this index.
    case split(Handover, configurationIndex: LogIndex)
    /// Deletes the rows that were kept for a child.
    case release(PartitionID)
    /// Gives up all keys, for a merge.
    case fence(PartitionDescriptor)
    /// Stores the next rows of the right neighbour, and with the last ones takes over its keys.
    case absorb(MergePage, into: PartitionDescriptor, making: PartitionDescriptor)
    /// Returns to the keys that the partition had before an abandoned split or merge, at a new epoch.
    case reopen(PartitionDescriptor)
    /// Advances the ``Timeline`` to its next state.
    case timeline(Timeline, epoch: UInt64)

    /// Continues the versions of ``Command``.
    static let version: UInt8 = 3
    static let timelineField: UInt64 = 8

    /// Whether the step begins something that needs disk space.
    var needsSpace: Bool {
        switch self {
        case .split, .fence: true
        // Readers wait for the rest of a merge.
        case .release, .absorb, .reopen, .timeline: false
        }
    }

    func encoded() throws(FieldError) -> [UInt8] {
        var bytes = [Self.version]
        switch self {
        case .split(let handover, let configurationIndex):
            bytes.append(1)
            bytes.appendNumber(configurationIndex.rawValue)
            try handover.encode(into: &bytes)
        case .release(let child):
            bytes.append(2)
            bytes.appendNumber(child.rawValue)
        case .fence(let own):
            bytes.append(3)
            try own.encode(into: &bytes)
        case .absorb(let page, let own, let whole):
            bytes.append(4)
            try own.encode(into: &bytes)
            try whole.encode(into: &bytes)
            page.encode(into: &bytes)
            page.timeline.append(asLaterField: Self.timelineField, to: &bytes)
        case .reopen(let target):
            bytes.append(5)
            try target.encode(into: &bytes)
        case .timeline(let next, let epoch):
            bytes.append(8)
            bytes.appendNumber(epoch)
            next.append(asLaterField: Self.timelineField, to: &bytes)
        }
        return bytes
    }

    init(encoded bytes: [UInt8]) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("command version", upTo: Self.version)
        switch try reader.byte("step") {
        case 1:
            let index = try reader.index("configuration index")
            self = .split(try Handover(from: &reader), configurationIndex: index)
        case 2: self = .release(PartitionID(try reader.number("child")))
        case 3: self = .fence(try PartitionDescriptor(from: &reader))
        case 4:
            let own = try PartitionDescriptor(from: &reader)
            let whole = try PartitionDescriptor(from: &reader)
            var page = try MergePage(from: &reader)
            page.timeline = try Timeline(laterField: reader.laterField(Self.timelineField))
            self = .absorb(page, into: own, making: whole)
        case 5: self = .reopen(try PartitionDescriptor(from: &reader))
        case 8:
            let epoch = try reader.number("epoch")
            self = .timeline(try Timeline(laterField: reader.laterField(Self.timelineField)), epoch: epoch)
        case let kind: throw FieldError("step", "\(kind) is unknown in this version")
        }
        try reader.skipLaterFields()
    }
}
