import Domain
import DomainHarness
import GalaText
import KVStore
import Testing

@testable import DomainCore
@testable import ModelStore

/// Writes down the rows that each step of a scenario adds (`+`), changes (`~`) or deletes (`-`).
///
///     + table bucket key = {field: value, …}
///
/// Bytes are shown as a record if they can be read as one, or else as text and hexadecimal. `00*6` is six zero bytes.
final class RowDump {
    private static let catalog = TableCatalog(Capabilities.all)

    private let model: ModelBackend
    private var rows: [[UInt8]: StoredEntry.Content] = [:]
    private var lines: [String] = []
    private var steps = 0

    init(_ model: ModelBackend) { self.model = model }

    /// Runs `body` one second later. Timestamps fall on whole seconds, so that stored times do not count reads.
    @discardableResult
    func step<Value>(_ body: () async throws -> Value) async throws -> Value {
        let align: @Sendable () -> Void = { [model] in
            model.locked { $0.elapsedNanoseconds -= $0.elapsedNanoseconds % 1_000_000_000 }
        }
        model.advance(by: .seconds(1))
        align()
        let result = try await ModelBackend.$beforeTimestamp.withValue({ align() }, operation: body)
        record(Dictionary(uniqueKeysWithValues: model.contents.map { ($0.key, $0.entry.content) }))
        return result
    }

    func expect(matches name: String, sourceLocation: SourceLocation = #_sourceLocation) throws {
        let text = lines.joined(separator: "\n") + "\n"
        guard let report = try ExpectedText("rows-\(name).txt").difference(from: text) else { return }
        Issue.record("\(report)", sourceLocation: sourceLocation)
    }

    private func record(_ current: [[UInt8]: StoredEntry.Content]) {
        steps += 1
        lines.append("# step \(steps)")
        let changed = Set(rows.keys).union(current.keys).filter { rows[$0] != current[$0] }
        lines += changed.sorted { $0.lexicographicallyPrecedes($1) }.map { key in
            guard let content = current[key] else { return "- \(Self.text(ofKey: key))" }
            return "\(rows[key] == nil ? "+" : "~") \(Self.text(ofKey: key)) = \(Self.text(of: content))"
        }
        rows = current
    }

    // MARK: Rendering

    private static func text(ofKey key: [UInt8]) -> String {
        guard let reader = try? KeyReader(key) else { return text(ofBytes: key[...]) }
        // The header holds the bucket and the table's number.
        let header = key.dropFirst().dropLast(reader.rest.count).hexadecimal
        return "\(catalog.name(of: key)) \(header) \(text(ofBytes: reader.rest))"
    }

    private static func text(of content: StoredEntry.Content) -> String {
        switch content {
        case .counter(let value): return "counter \(value)"
        case .bytes(let bytes):
            let fields = bytes.first == RecordFormat.version ? text(ofFields: bytes.dropFirst()) : nil
            return fields ?? text(ofBytes: bytes[...])
        }
    }

    /// Returns nil unless the bytes are the fields of a record.
    private static func text(ofFields bytes: ArraySlice<UInt8>) -> String? {
        var rest: ArraySlice<UInt8> = bytes
        var last: UInt64 = 1
        var fields: [String] = []
        while !rest.isEmpty {
            guard let tag = varint(&rest), tag >> 1 >= last, let number = varint(&rest) else { return nil }
            last = tag >> 1
            if tag & 1 == RecordFormat.number {
                fields.append("\(last): \(number)")
                continue
            }
            guard number <= UInt64(rest.count) else { return nil }
            let value = rest.prefix(Int(number))
            rest = rest.dropFirst(value.count)
            let nested = value.allSatisfy(isPrintable) ? nil : text(ofFields: value)
            fields.append("\(last): \(nested ?? text(ofBytes: value))")
        }
        return "{\(fields.joined(separator: ", "))}"
    }

    /// Accepts only the shortest encoding, so that different bytes never look alike.
    private static func varint(_ bytes: inout ArraySlice<UInt8>) -> UInt64? {
        var value: UInt64 = 0
        for shift in stride(from: 0, to: 64, by: 7) {
            guard let byte = bytes.popFirst(), shift == 0 || byte != 0, shift < 63 || byte == 1 else { return nil }
            value |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { return value }
        }
        return nil
    }

    private static func text(ofBytes bytes: ArraySlice<UInt8>) -> String {
        if bytes.allSatisfy(isPrintable) { return String(decoding: bytes, as: UTF8.self).debugDescription }
        var rest = bytes
        var result = ""
        while let first = rest.first {
            let word = rest.prefix(while: isPrintable)
            let run = rest.prefix { $0 == first }
            if word.count >= 4 {
                result += " \(String(decoding: word, as: UTF8.self).debugDescription) "
                rest = rest.dropFirst(word.count)
            } else if run.count >= 4 {
                result += " \([first].hexadecimal)*\(run.count) "
                rest = rest.dropFirst(run.count)
            } else {
                result += [rest.removeFirst()].hexadecimal
            }
        }
        return "<\(result.drop { $0 == " " }.dropLast(result.last == " " ? 1 : 0))>"
    }

    private static func isPrintable(_ byte: UInt8) -> Bool { (0x20..<0x7F).contains(byte) }
}
