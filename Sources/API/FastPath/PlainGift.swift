import APIGiving
import APIRequestHandling
import APISiteServices

/// Parses a typical wallet donation directly from the body's bytes, without building a JSON tree.
///
///     {"currency": "USD", "allocations": [{"eventId": "7209164718215168", "amount": 1250}], "source": {"type": "wallet"}}
///
/// Members may appear in any order, with any whitespace between them. For accepted input, the results equal those of
/// ``GiftRequest/read(_:)`` and ``BodyDigest``. Everything else is left to them: cards, escapes, non-ASCII characters,
/// `null` and invalid input.
///
/// This parser exists beside ``JSONParser`` only for speed, because wallet donations are among the requests that the
/// fast path serves without a task.
struct PlainGift {
    private var allocations: [Gift.Allocation] = []
    private var currency: Currency?
    /// Nil if the member is absent.
    private var isAnonymous: Bool?
    private var message: String?
    private var hasSource = false
    private var position = 0

    private init() {}

    /// Returns the request and its ``BodyDigest``, or nil if the general parser is needed.
    static func read(_ bytes: Span<UInt8>) -> (request: GiftRequest, digest: [UInt8])? {
        var gift = PlainGift()
        guard gift.readMembers(bytes), !gift.allocations.isEmpty, let currency = gift.currency, gift.hasSource else {
            return nil
        }
        let request = GiftRequest(
            allocations: gift.allocations,
            currency: currency,
            source: .wallet,
            isAnonymous: gift.isAnonymous ?? false,
            message: gift.message
        )
        return (request, gift.digest(currency))
    }

    private func digest(_ currency: Currency) -> [UInt8] {
        var digest: [UInt8] = []
        ByteWriter.gather { text in
            text.append("{\"allocations\":[")
            for index in allocations.indices {
                text.append(index == 0 ? "{\"amount\":" : ",{\"amount\":")
                text.append(decimal: UInt64(allocations[index].amount))
                text.append(",\"eventId\":\"")
                text.append(decimal: allocations[index].event.rawValue)
                text.append("\"}")
            }
            text.append("]")
            if let isAnonymous { text.append(isAnonymous ? ",\"anonymous\":true" : ",\"anonymous\":false") }
            text.append(",\"currency\":\"")
            text.append(text: currency.code)
            if let message {
                text.append("\",\"message\":\"")
                text.append(text: message)
            }
            text.append("\",\"source\":{\"type\":\"wallet\"}}")
        } use: {
            digest = SHA256Digest.of($0)
        }
        return digest
    }

    // MARK: Members

    private mutating func readMembers(_ bytes: Span<UInt8>) -> Bool {
        guard take("{", bytes) else { return false }
        repeat {
            guard readMember(bytes) else { return false }
        } while take(",", bytes)
        guard take("}", bytes) else { return false }
        skipWhitespace(bytes)
        return position == bytes.count
    }

    /// Consumes a member and its value. Fails on a duplicate.
    private mutating func readMember(_ bytes: Span<UInt8>) -> Bool {
        if take("\"currency\"", bytes) { return currency == nil && take(":", bytes) && readCurrency(bytes) }
        if take("\"allocations\"", bytes) { return allocations.isEmpty && take(":", bytes) && readAllocations(bytes) }
        if take("\"source\"", bytes) { return !hasSource && take(":", bytes) && readSource(bytes) }
        if take("\"anonymous\"", bytes) { return isAnonymous == nil && take(":", bytes) && readAnonymous(bytes) }
        if take("\"message\"", bytes) { return message == nil && take(":", bytes) && readMessage(bytes) }
        return false
    }

    private mutating func readCurrency(_ bytes: Span<UInt8>) -> Bool {
        guard let code = readText(bytes) else { return false }
        currency = Currency(Self.text(code, bytes))
        return currency != nil
    }

    private mutating func readSource(_ bytes: Span<UInt8>) -> Bool {
        hasSource =
            take("{", bytes) && take("\"type\"", bytes) && take(":", bytes) && take("\"wallet\"", bytes)
            && take("}", bytes)
        return hasSource
    }

    private mutating func readAnonymous(_ bytes: Span<UInt8>) -> Bool {
        if take("true", bytes) { isAnonymous = true } else if take("false", bytes) { isAnonymous = false }
        return isAnonymous != nil
    }

    /// Each character is one byte here, and the only whitespace to reject at either end is a space.
    private mutating func readMessage(_ bytes: Span<UInt8>) -> Bool {
        guard let text = readText(bytes), 1...Gift.messageLimit ~= text.count,
            bytes[text.lowerBound] != UInt8(ascii: " "), bytes[text.upperBound - 1] != UInt8(ascii: " ")
        else { return false }
        message = Self.text(text, bytes)
        return true
    }

    private mutating func readAllocations(_ bytes: Span<UInt8>) -> Bool {
        guard take("[", bytes) else { return false }
        repeat {
            guard allocations.count < Gift.allocationsLimit, let allocation = readAllocation(bytes) else {
                return false
            }
            allocations.append(allocation)
        } while take(",", bytes)
        return take("]", bytes)
    }

    private mutating func readAllocation(_ bytes: Span<UInt8>) -> Gift.Allocation? {
        guard take("{", bytes) else { return nil }
        var event: EventID?
        var amount: Int64?
        repeat {
            if event == nil, take("\"eventId\"", bytes) {
                guard take(":", bytes), let digits = readText(bytes), let number = Self.number(digits, bytes),
                    let id = EventID(checking: number)
                else { return nil }
                event = id
            } else if amount == nil, take("\"amount\"", bytes) {
                guard take(":", bytes), let number = readNumber(bytes), let units = Int64(exactly: number) else {
                    return nil
                }
                amount = units
            } else {
                return nil
            }
        } while take(",", bytes)
        guard take("}", bytes), let event, let amount else { return nil }
        return Gift.Allocation(event: event, amount: amount)
    }

    // MARK: Values

    /// Consumes a string of printable ASCII without escapes, and returns the range of its content.
    private mutating func readText(_ bytes: Span<UInt8>) -> Range<Int>? {
        guard take("\"", bytes) else { return nil }
        let start = position
        while position < bytes.count, 0x20...0x7E ~= bytes[position], bytes[position] != UInt8(ascii: "\\") {
            position += 1
            if bytes[position - 1] == UInt8(ascii: "\"") { return start..<position - 1 }
        }
        return nil
    }

    private mutating func readNumber(_ bytes: Span<UInt8>) -> UInt64? {
        skipWhitespace(bytes)
        let start = position
        while position < bytes.count, Self.isDigit(bytes[position]) { position += 1 }
        return Self.number(start..<position, bytes)
    }

    /// Parses digits without a leading zero. Nineteen digits always fit in 64 bits.
    private static func number(_ digits: Range<Int>, _ bytes: Span<UInt8>) -> UInt64? {
        guard 1...19 ~= digits.count, bytes[digits.lowerBound] != UInt8(ascii: "0") else { return nil }
        var number: UInt64 = 0
        for index in digits {
            guard isDigit(bytes[index]) else { return nil }
            number = number * 10 + UInt64(bytes[index] - UInt8(ascii: "0"))
        }
        return number
    }

    private static func isDigit(_ byte: UInt8) -> Bool { UInt8(ascii: "0")...UInt8(ascii: "9") ~= byte }

    private static func text(_ letters: Range<Int>, _ bytes: Span<UInt8>) -> String {
        bytes.extracting(letters).withUnsafeBufferPointer { String(decoding: $0, as: UTF8.self) }
    }

    /// Skips whitespace and consumes `text` if it comes next.
    private mutating func take(_ text: StaticString, _ bytes: Span<UInt8>) -> Bool {
        skipWhitespace(bytes)
        guard bytes.count - position >= text.utf8CodeUnitCount else { return false }
        for offset in 0..<text.utf8CodeUnitCount where bytes[position + offset] != text.utf8Start[offset] {
            return false
        }
        position += text.utf8CodeUnitCount
        return true
    }

    private mutating func skipWhitespace(_ bytes: Span<UInt8>) {
        while position < bytes.count {
            switch bytes[position] {
            case 0x20, 0x09, 0x0A, 0x0D: position += 1
            default: return
            }
        }
    }
}
