package import Simulation

/// An operation whose history has one line for each call. It codes the line's members `op` and `out`.
package protocol LineOperation: HistoryOperation {
    init(op: KeyedDecodingContainer<Field>) throws
    func encode(op: inout KeyedEncodingContainer<Field>) throws

    func response(out: KeyedDecodingContainer<Field>) throws -> Response
    static func encode(_ response: Response, out: inout KeyedEncodingContainer<Field>) throws
}

extension History where Operation: LineOperation {
    /// Parses a history from JSON Lines.
    ///
    /// Empty lines, unknown fields and the result of an operation without a return time are ignored.
    package init(jsonLines: [UInt8]) throws(HistoryFormatError) {
        var entries: [Entry] = []
        try JSONLines.read(jsonLines) { (line: EntryLine<Operation>) in entries.append(line.entry) }
        self.init(entries: entries)
    }

    package var jsonLines: [UInt8] {
        get throws { try JSONLines.write(entries.map(EntryLine.init(entry:))) }
    }
}

private struct EntryLine<Operation: LineOperation> {
    let entry: HistoryEntry<Operation>
}

extension EntryLine: Codable {
    init(from decoder: any Decoder) throws {
        let line = try decoder.container(keyedBy: Field.self)
        let client = try line.decode(Int.self, forKey: "p")
        let callNs = try line.decode(Int64.self, forKey: "call")
        let operation = try Operation(op: line.nestedContainer(keyedBy: Field.self, forKey: "op"))
        var completion: HistoryEntry<Operation>.Completion?
        if let returnNs = try line.decode(Int64?.self, forKey: "ret") {
            guard returnNs >= callNs else { throw Field("ret").invalid("must not be before the call") }
            let response = try operation.response(out: line.nestedContainer(keyedBy: Field.self, forKey: "out"))
            completion = .init(response: response, returnNs: returnNs)
        }
        entry = HistoryEntry(client: client, operation: operation, callNs: callNs, completion: completion)
    }

    func encode(to encoder: any Encoder) throws {
        var line = encoder.container(keyedBy: Field.self)
        try line.encode(entry.client, forKey: "p")
        try line.encode(entry.callNs, forKey: "call")
        try line.encode(entry.completion?.returnNs, forKey: "ret")
        var op = line.nestedContainer(keyedBy: Field.self, forKey: "op")
        try entry.operation.encode(op: &op)
        var out = line.nestedContainer(keyedBy: Field.self, forKey: "out")
        if let completion = entry.completion { try Operation.encode(completion.response, out: &out) }
    }
}
