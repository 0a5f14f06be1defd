import DomainCore
package import KVStore

/// Encodes a result in pieces: the header, any number of batches, and the footer. It has no state, so another node can
/// continue a file.
package struct QueryEncoder: Sendable {
    package enum Format: Hashable, Sendable {
        /// Money with decimals, and local times. It has no warnings, which an importer would take for data.
        case csv
        /// `{"at", "columns": [{"name", "type"}], "warnings": [{"code", "detail"}], "rows": [[…]]}`, with money in
        /// minor units and times in UTC. `warnings` is omitted if there are none.
        case json
    }

    private let format: Format
    private let columns: [QueryColumn]
    private let timestamp: Timestamp
    private let csv: CSVWriter

    package init(_ format: Format, columns: [QueryColumn], at timestamp: Timestamp, formatter: QueryFormatter) {
        self.format = format
        self.columns = columns
        self.timestamp = timestamp
        csv = CSVWriter(formatter: formatter)
    }

    package func header(warnings: [QueryWarning] = []) -> [UInt8] {
        ByteWriter.array { bytes in
            guard format == .json else {
                bytes.append(CSVWriter.byteOrderMark)
                return csv.write(columns.map { .text($0.name) }, to: &bytes)
            }
            bytes.append(text: #"{"at":"\#(timestamp.rawValue)","columns":["#)
            for (index, column) in columns.enumerated() {
                bytes.append(text: index == 0 ? #"{"name":"# : #",{"name":"#)
                bytes.append(json: .text(column.name))
                bytes.append(text: #","type":"\#(column.type.rawValue)"}"#)
            }
            for (index, warning) in warnings.enumerated() {
                bytes.append(text: index == 0 ? #"],"warnings":["# : ",")
                bytes.append(text: #"{"code":"\#(warning.code.rawValue)","detail":"#)
                bytes.append(json: .text(warning.detail))
                bytes.append(UInt8(ascii: "}"))
            }
            bytes.append(#"],"rows":["#)
        }
    }

    /// - Parameter rowsBefore: The number of rows in the earlier batches.
    package func encode(_ rows: [[QueryValue]], after rowsBefore: Int) -> [UInt8] {
        ByteWriter.array { bytes in
            for (index, row) in rows.enumerated() {
                switch format {
                case .csv: csv.write(row, to: &bytes)
                case .json:
                    if rowsBefore + index > 0 { bytes.append(UInt8(ascii: ",")) }
                    bytes.append(json: row)
                }
            }
        }
    }

    package func footer() -> [UInt8] { format == .json ? Array("]}".utf8) : [] }
}

extension ByteWriter {
    fileprivate mutating func append(json row: [QueryValue]) {
        append(UInt8(ascii: "["))
        for (index, value) in row.enumerated() {
            if index > 0 { append(UInt8(ascii: ",")) }
            append(json: value)
        }
        append(UInt8(ascii: "]"))
    }

    fileprivate mutating func append(json value: QueryValue) {
        switch value {
        case .null: append("null")
        case .integer(let number): append(signed: number)
        case .money(let money): append(signed: money.amount)
        case .boolean(let flag): append(text: flag ? "true" : "false")
        case .time(let instant):
            append(UInt8(ascii: "\""))
            append(secondsSince1970: Int(instant.milliseconds / 1_000), separator: UInt8(ascii: "T"))
            append(UInt8(ascii: "."))
            append(Int(instant.milliseconds % 1_000), digits: 3)
            append("Z\"")
        case .text(let text):
            append(UInt8(ascii: "\""))
            for byte in text.utf8 { append(escaping: byte) }
            append(UInt8(ascii: "\""))
        }
    }

    /// Appends a byte of a JSON string (RFC 8259, section 7).
    private mutating func append(escaping byte: UInt8) {
        switch Unicode.Scalar(byte) {
        case "\"": append(#"\""#)
        case "\\": append(#"\\"#)
        case "\n": append(#"\n"#)
        case "\0"..."\u{1F}": append(text: (byte < 0x10 ? #"\u000"# : #"\u00"#) + String(byte, radix: 16))
        default: append(byte)
        }
    }
}
