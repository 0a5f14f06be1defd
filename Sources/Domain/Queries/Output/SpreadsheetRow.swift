import DomainCore

/// Writes rows of CSV for exports other than queries, with the protection of ``CSVWriter``.
package enum SpreadsheetRow {
    package static let byteOrderMark = CSVWriter.byteOrderMark

    /// Returns one line. A negative number would become text, like every cell that starts with a minus.
    package static func bytes(_ cells: [String?]) -> [UInt8] {
        ByteWriter.array { bytes in
            for (index, cell) in cells.enumerated() {
                if index > 0 { bytes.append(UInt8(ascii: ",")) }
                CSVWriter.write(cell ?? "", to: &bytes)
            }
            bytes.append("\r\n")
        }
    }
}
