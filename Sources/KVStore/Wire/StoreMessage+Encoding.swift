import Raft

extension StoreMessage {
    /// Appends the message in the format described at ``MessageKind``.
    ///
    /// - Throws: An error for the first field that exceeds a decoder limit, in which case nothing is appended.
    func encode(into bytes: inout [UInt8]) throws(FieldError) {
        let start = bytes.count
        do throws(FieldError) {
            switch self {
            case .raft(let envelope): try envelope.encode(into: &bytes)
            case .snapshot(let message): try message.encode(into: &bytes)
            case .heartbeats(let bundle): try bundle.encode(into: &bytes)
            case .forwarded(let message): try message.encode(into: &bytes)
            }
        } catch {
            bytes.removeLast(bytes.count - start)
            throw error
        }
    }
}

extension Envelope {
    fileprivate func encode(into bytes: inout [UInt8]) throws(FieldError) {
        try bytes.appendMessage(message.kind, expecting: 8 + message.fieldBytes) { bytes throws(FieldError) in
            bytes.appendNumber(partition.rawValue)
            bytes.appendNumber(from.rawValue)
            bytes.appendNumber(to.rawValue)
            bytes.appendNumber(term.rawValue)
            try message.encodeFields(into: &bytes)
        }
    }
}

extension Message {
    fileprivate var kind: MessageKind {
        switch self {
        case .preVoteRequest: .preVoteRequest
        case .preVoteReply: .preVoteReply
        case .voteRequest: .voteRequest
        case .voteReply: .voteReply
        case .append: .append
        case .appended: .appended
        case .appendRejected: .appendRejected
        case .heartbeat: .heartbeat
        case .heartbeatReply: .heartbeatReply
        case .staleTerm: .staleTerm
        case .installSnapshot: .installSnapshot
        case .campaignNow: .campaignNow
        case .readRequest: .readRequest
        case .readReply: .readReply
        case .quiesce: .quiesce
        case .wakeRequest: .wakeRequest
        }
    }

    /// The approximate encoded size of the fields.
    fileprivate var fieldBytes: Int {
        switch self {
        case .append(let request): request.entries.reduce(16) { $0 + $1.payload.wireBytes }
        case .installSnapshot(let install): 16 + install.metadata.configuration.sizeBytes
        default: 16
        }
    }

    fileprivate func encodeFields(into bytes: inout [UInt8]) throws(FieldError) {
        switch self {
        case .preVoteRequest(let request):
            bytes.appendNumber(request.prospectiveTerm.rawValue)
            request.lastEntry.encode(into: &bytes)
            request.committed.encode(into: &bytes)
        case .preVoteReply(let reply):
            bytes.appendNumber(reply.prospectiveTerm.rawValue)
            bytes.append(reply.isGranted ? 1 : 0)
            reply.committed.encode(into: &bytes)
        case .voteRequest(let request):
            request.lastEntry.encode(into: &bytes)
            bytes.append(request.isTransfer ? 1 : 0)
            request.committed.encode(into: &bytes)
        case .voteReply(let reply):
            bytes.append(reply.isGranted ? 1 : 0)
            reply.committed.encode(into: &bytes)
        case .append(let request):
            try request.encode(into: &bytes)
        case .appended(let acknowledgement):
            bytes.appendNumber(acknowledgement.match.rawValue)
        case .appendRejected(let rejection):
            bytes.appendNumber(rejection.rejected.rawValue)
            rejection.hint.encode(into: &bytes)
        case .heartbeat(let heartbeat):
            bytes.appendNumber(heartbeat.commit.rawValue)
            bytes.appendNumber(heartbeat.readRound.rawValue)
        case .heartbeatReply(let reply):
            bytes.appendNumber(reply.readRound.rawValue)
        case .installSnapshot(let install):
            install.metadata.position.encode(into: &bytes)
            bytes.appendMembers(of: install.metadata.configuration)
        case .readRequest(let request):
            bytes.appendReadID(request.id)
        case .readReply(let reply):
            bytes.appendReadID(reply.id)
            bytes.appendNumber(reply.index.rawValue)
        case .quiesce(let quiesce):
            quiesce.lastEntry.encode(into: &bytes)
        case .staleTerm, .campaignNow, .wakeRequest:
            break
        }
    }
}

extension AppendRequest {
    fileprivate func encode(into bytes: inout [UInt8]) throws(FieldError) {
        guard entries.count <= WireLimits.entries else {
            throw FieldError("entries", "must be at most \(WireLimits.entries)")
        }
        previous.encode(into: &bytes)
        bytes.appendNumber(commit.rawValue)
        bytes.appendNumber(entries.count)
        var before = previous
        for entry in entries {
            guard entry.term >= before.term else { throw FieldError("entry term", "must not decrease") }
            guard entry.index == before.index.next else { throw FieldError("entries", "must be contiguous") }
            bytes.appendNumber(entry.term.rawValue - before.term.rawValue)
            try entry.payload.encodeForWire(into: &bytes)
            before = entry.position
        }
    }
}

extension EntryPayload {
    /// The approximate encoded size of the entry.
    fileprivate var wireBytes: Int {
        switch self {
        case .noop: 2
        case .command(let command): command.count + 3
        case .configuration(let configuration): configuration.sizeBytes
        }
    }

    fileprivate func encodeForWire(into bytes: inout [UInt8]) throws(FieldError) {
        switch self {
        case .noop:
            bytes.appendNumber(EntryKind.noop)
        case .command(let command):
            guard command.count <= CommandLimits.commandBytes else {
                throw FieldError("command", "must be at most \(CommandLimits.commandBytes) bytes")
            }
            bytes.appendNumber(UInt64(command.count) << EntryKind.bits | EntryKind.command)
            bytes.append(contentsOf: command)
        case .configuration(let configuration):
            var members: [UInt8] = []
            members.appendMembers(of: configuration)
            bytes.appendNumber(UInt64(members.count) << EntryKind.bits | EntryKind.configuration)
            bytes.append(contentsOf: members)
        }
    }
}

extension HeartbeatBundle {
    /// Whether the number of heartbeats or of replies exceeds `limit`.
    func exceeds(_ limit: Int) -> Bool { max(heartbeats.count, replies.count) > limit }

    /// Splits the bundle into parts with at most `limit` heartbeats and `limit` replies each.
    func parts(of limit: Int) -> [HeartbeatBundle] {
        stride(from: 0, to: max(heartbeats.count, replies.count), by: limit).map { start in
            HeartbeatBundle(
                from: from,
                to: to,
                heartbeats: Array(heartbeats.dropFirst(start).prefix(limit)),
                replies: Array(replies.dropFirst(start).prefix(limit))
            )
        }
    }

    fileprivate func encode(into bytes: inout [UInt8]) throws(FieldError) {
        guard !exceeds(WireLimits.bundleItems) else {
            let field = heartbeats.count > WireLimits.bundleItems ? "heartbeats" : "replies"
            throw FieldError(field, "must be at most \(WireLimits.bundleItems)")
        }
        let expected = 16 + 8 * (heartbeats.count + replies.count)
        try bytes.appendMessage(.heartbeats, expecting: expected) { bytes throws(FieldError) in
            bytes.appendNumber(from.rawValue)
            bytes.appendNumber(to.rawValue)
            bytes.appendItems(heartbeats) { bytes, heartbeat in
                bytes.appendNumber(heartbeat.commit.rawValue)
                bytes.appendNumber(heartbeat.readRound.rawValue)
            }
            bytes.appendItems(replies) { bytes, reply in bytes.appendNumber(reply.readRound.rawValue) }
        }
    }
}

extension SnapshotMessage {
    fileprivate func encode(into bytes: inout [UInt8]) throws(FieldError) {
        switch content {
        case .chunk(let chunk):
            guard chunk.count <= Self.chunkBytes else {
                throw FieldError("chunk", "must be at most \(Self.chunkBytes) bytes")
            }
            try encode(.chunk, expecting: 40 + chunk.count, into: &bytes) { $0.appendString(chunk[...]) }
        case .want(let number): try encode(.wantedChunk, into: &bytes) { $0.appendNumber(number) }
        case .done: try encode(.snapshotDone, into: &bytes) { _ in }
        case .failed: try encode(.snapshotFailed, into: &bytes) { _ in }
        }
    }

    private func encode(
        _ kind: MessageKind,
        expecting expectedBytes: Int = 40,
        into bytes: inout [UInt8],
        _ encodeContent: (inout [UInt8]) -> Void
    ) throws(FieldError) {
        try bytes.appendMessage(kind, expecting: expectedBytes) { bytes throws(FieldError) in
            bytes.appendNumber(partition.rawValue)
            bytes.appendNumber(from.rawValue)
            bytes.appendNumber(to.rawValue)
            position.encode(into: &bytes)
            encodeContent(&bytes)
        }
    }

    /// The maximum size of an encoded chunk.
    static let chunkBytes = SnapshotLimits.acceptedBytes + SnapshotChunk.headerBytes
}

extension ForwardedMessage {
    fileprivate func encode(into bytes: inout [UInt8]) throws(FieldError) {
        switch content {
        case .command(let partition, let command):
            guard command.count <= CommandLimits.commandBytes else {
                throw FieldError("command", "must be at most \(CommandLimits.commandBytes) bytes")
            }
            try encode(.command, expecting: 48 + command.count, into: &bytes) { bytes in
                bytes.appendNumber(partition.rawValue)
                bytes.appendString(command[...])
            }
        case .answer(let answer): try encode(.commandAnswer, into: &bytes) { $0.appendAnswer(answer) }
        case .refused(let refusal): try encode(.commandRefused, into: &bytes) { $0.appendRefusal(refusal) }
        case .request(let partition, let request):
            guard request.count <= WireLimits.requestBytes else {
                throw FieldError("request", "must be at most \(WireLimits.requestBytes) bytes")
            }
            try encode(.request, expecting: 48 + request.count, into: &bytes) { bytes in
                bytes.appendNumber(partition.rawValue)
                bytes.appendString(request[...])
            }
        case .response(let response):
            guard response.count <= WireLimits.responseBytes else {
                throw FieldError("response", "must be at most \(WireLimits.responseBytes) bytes")
            }
            try encode(.response, expecting: 48 + response.count, into: &bytes) { $0.appendString(response[...]) }
        }
    }

    private func encode(
        _ kind: MessageKind,
        expecting expectedBytes: Int = 48,
        into bytes: inout [UInt8],
        _ encodeContent: (inout [UInt8]) -> Void
    ) throws(FieldError) {
        try bytes.appendMessage(kind, expecting: expectedBytes) { bytes throws(FieldError) in
            bytes.appendNumber(from.rawValue)
            bytes.appendNumber(to.rawValue)
            bytes.appendFixed(incarnation)
            bytes.appendNumber(number)
            encodeContent(&bytes)
            if let trace {
                bytes.appendNumber(Self.traceField)
                bytes.appendNumber(trace.utf8.count)
                bytes.append(contentsOf: trace.utf8)
            }
        }
    }

    /// The later-field number of the trace ID.
    private static let traceField = 1
}

extension [UInt8] {
    fileprivate mutating func appendAnswer(_ answer: CommandResult) {
        guard case .decided(let outcome, let position, let firstIndex) = answer else { return append(0) }
        switch outcome {
        case .applied: append(1)
        case .conditionFailed: append(2)
        case .expired: append(3)
        case .transaction: append(4)
        }
        position.encode(into: &self)
        appendNumber(firstIndex.rawValue)
        switch outcome {
        case .applied, .expired: break
        case .conditionFailed(let operation): appendNumber(operation)
        case .transaction(let outcome): outcome.encode(into: &self)
        }
    }

    fileprivate mutating func appendRefusal(_ refusal: ForwardedMessage.Refusal) {
        switch refusal {
        case .notLeader(let leader):
            append(0)
            append(leader == nil ? 0 : 1)
            if let leader { appendNumber(leader.rawValue) }
        case .overloaded: append(1)
        case .diskFull: append(2)
        case .stopping: append(3)
        case .unknownPartition: append(4)
        case .invalid: append(5)
        }
    }
}

extension [UInt8] {
    /// Appends a message's length, its kind, and the fields that `encodeFields` writes.
    ///
    /// The varint length comes first but is known last. Space is reserved for it based on `expectedBytes`, and the
    /// fields are moved only if that estimate was wrong.
    fileprivate mutating func appendMessage(
        _ kind: MessageKind,
        expecting expectedBytes: Int,
        _ encodeFields: (inout [UInt8]) throws(FieldError) -> Void
    ) throws(FieldError) {
        let start = count
        let reserved = Self.numberBytes(expectedBytes)
        reserve(expectedBytes)
        for _ in 0..<reserved { append(0) }
        append(kind.rawValue)
        try encodeFields(&self)
        let length = count - start - reserved
        guard length <= WireLimits.messageBytes else {
            throw FieldError("message", "must be at most \(WireLimits.messageBytes) bytes")
        }
        let needed = Self.numberBytes(length)
        if needed > reserved {
            insert(contentsOf: repeatElement(0, count: needed - reserved), at: start)
        } else if needed < reserved {
            removeSubrange(start..<start + reserved - needed)
        }
        for offset in 0..<needed {
            let group = UInt8(truncatingIfNeeded: length >> (7 * offset)) & 0x7F
            self[start + offset] = offset + 1 < needed ? group | 0x80 : group
        }
    }

    /// Returns the length of a number as a varint.
    private static func numberBytes(_ number: Int) -> Int {
        Swift.max(1, (Int.bitWidth - number.leadingZeroBitCount + 6) / 7)
    }

    /// Reserves capacity for `more` bytes, growing geometrically so that repeated calls copy little.
    private mutating func reserve(_ more: Int) {
        if capacity - count < more { reserveCapacity(Swift.max(count + more, 2 * capacity)) }
    }

    fileprivate mutating func appendReadID(_ id: ReadID) {
        appendFixed(id.incarnation)
        appendNumber(id.sequence)
    }

    fileprivate mutating func appendItems<Payload>(
        _ items: [HeartbeatBundle.Item<Payload>],
        _ encodePayload: (inout [UInt8], Payload) -> Void
    ) {
        appendNumber(items.count)
        var before: UInt64 = 0
        for item in items {
            let distance = Int64(bitPattern: item.partition.rawValue &- before)
            appendNumber(UInt64(bitPattern: distance << 1 ^ distance >> 63))
            appendNumber(item.term.rawValue)
            encodePayload(&self, item.payload)
            before = item.partition.rawValue
        }
    }
}
