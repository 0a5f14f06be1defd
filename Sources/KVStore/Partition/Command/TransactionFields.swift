import Raft

/// Field encodings shared by transaction steps, outcomes and records.
extension [UInt8] {
    mutating func appendTimestamp(_ timestamp: Timestamp) { appendFixed(timestamp.rawValue) }

    /// Appends a user key, which must not be empty.
    mutating func appendKey(_ field: String, _ key: [UInt8]) throws(FieldError) {
        try Self.check(field, key.count)
        appendString(key[...])
    }

    /// Appends a range bound, which may be empty or one byte longer than a key.
    mutating func appendBound(_ field: String, _ bound: [UInt8]) throws(FieldError) {
        guard bound.count <= TransactionLimits.keyBytes + 1 else {
            throw FieldError(field, "must be at most \(TransactionLimits.keyBytes + 1) bytes")
        }
        appendString(bound[...])
    }

    mutating func appendAge(_ age: TransactionAge) {
        appendNumber(age.milliseconds)
        appendNumber(age.tieBreak)
    }

    mutating func appendFate(_ fate: TransactionFate) {
        switch fate {
        case .rolledBack: append(0)
        case .committed(let timestamp):
            append(1)
            appendTimestamp(timestamp)
        }
    }

    mutating func appendParticipants(_ participants: [[UInt8]]) throws(FieldError) {
        try Self.check(participants)
        appendNumber(participants.count)
        for key in participants { appendString(key[...]) }
    }

    fileprivate static func check(_ field: String, _ keyBytes: Int) throws(FieldError) {
        guard 1...TransactionLimits.keyBytes ~= keyBytes else {
            throw FieldError(field, "must be from 1 to \(TransactionLimits.keyBytes) bytes")
        }
    }

    fileprivate static func check(_ participants: [[UInt8]]) throws(FieldError) {
        guard participants.count <= TransactionLimits.operations else {
            throw FieldError("participants", "must be at most \(TransactionLimits.operations)")
        }
        var bytes = 0
        for key in participants {
            try check("participants", key.count)
            bytes += key.count
        }
        guard bytes <= TransactionLimits.participantBytes else {
            throw FieldError("participants", "must be at most \(TransactionLimits.participantBytes) bytes together")
        }
    }
}

extension TransactionLimits {
    /// The maximum total size of a transaction's participant keys, since its record must fit in a value.
    static let participantBytes = 1 << 20
}

extension FieldReader {
    mutating func timestamp(_ field: String) throws(FieldError) -> Timestamp {
        Timestamp(try fixed(field, as: UInt64.self))
    }

    mutating func transactionID(_ field: String) throws(FieldError) -> TransactionID {
        TransactionID(try fixed(field, as: UInt128.self))
    }

    mutating func key(_ field: String) throws(FieldError) -> [UInt8] { Array(try keyPart(field)) }

    /// Reads a key without copying it.
    mutating func keyPart(_ field: String) throws(FieldError) -> ArraySlice<UInt8> {
        let key = try string(field, upTo: TransactionLimits.keyBytes)
        try [UInt8].check(field, key.count)
        return key
    }

    mutating func bound(_ field: String) throws(FieldError) -> [UInt8] {
        Array(try string(field, upTo: TransactionLimits.keyBytes + 1))
    }

    mutating func range(_ field: String) throws(FieldError) -> KeyRange {
        let lower = try bound(field)
        let upper = try bound(field)
        guard KeyOrder.compare(lower, upper) <= 0 else { throw FieldError(field, "must not end before it begins") }
        return KeyRange(lower, upper)
    }

    mutating func age() throws(FieldError) -> TransactionAge {
        let milliseconds = try number("age")
        return TransactionAge(milliseconds: milliseconds, tieBreak: try number("tie break"))
    }

    mutating func fate() throws(FieldError) -> TransactionFate {
        try flag("fate") ? .committed(try timestamp("timestamp")) : .rolledBack
    }

    mutating func participants() throws(FieldError) -> [[UInt8]] {
        let count = try count("participants", upTo: TransactionLimits.operations)
        var participants: [[UInt8]] = []
        participants.reserveCapacity(min(count, remaining / 2))
        for _ in 0..<count { participants.append(try key("participants")) }
        try [UInt8].check(participants)
        return participants
    }

    /// Reads the participants of a primary commit.
    mutating func preparedParticipants() throws(FieldError) -> [[UInt8]] {
        let participants = try participants()
        guard !participants.isEmpty else { throw FieldError("participants", "must be at least 1") }
        return participants
    }
}
