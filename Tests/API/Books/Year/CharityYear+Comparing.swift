import TestAssertions
import Testing

@testable import APITestSupport

/// A disagreement does not end the year, so one run reports all of them.
extension CharityYear {
    typealias Row = [any CustomStringConvertible]

    /// Compares rows in any order, and reports only those that differ.
    func expect(_ view: String, _ found: [Row], _ predicted: [Row], sourceLocation: SourceLocation = #_sourceLocation) {
        func lines(_ rows: [Row]) -> [String] { rows.map { $0.map(\.description).joined(separator: "|") }.sorted() }
        let differences = lines(found).difference(from: lines(predicted)).map { change in
            switch change {
            case .insert(_, let row, _): "found \(row)"
            case .remove(_, let row, _): "predicted \(row)"
            }
        }
        if !differences.isEmpty { Issue.record("\(view) on \(today): \(differences)", sourceLocation: sourceLocation) }
    }

    /// Checks that a page has each amount directly after its label.
    func expect(
        _ page: Browser.Window,
        shows figures: [(label: String, cents: Int)],
        sourceLocation: SourceLocation = #_sourceLocation
    ) {
        let text = page.text.filter { $0 != "," }.replacing(".00", with: "") + " "
        for (label, cents) in figures {
            let figure = "\(label) \(cents < 0 ? "−" : "")$\(abs(cents).dollars) ".filter { $0 != "," }.replacing(
                ".00",
                with: ""
            )
            if !text.contains(figure) {
                Issue.record("\(page.address) on \(today) lacks '\(figure)': \(text)", sourceLocation: sourceLocation)
            }
        }
    }

    func expectUnchanged(_ name: String, _ content: String, sourceLocation: SourceLocation = #_sourceLocation) {
        expectEqual(content, frozen[name] ?? content, "\(name) has changed by \(today)", sourceLocation: sourceLocation)
        frozen[name] = content
    }
}

extension Int {
    /// Cents as a decimal number.
    var dollars: String { "\(self < 0 ? "-" : "")\(magnitude / 100).\(magnitude / 10 % 10)\(magnitude % 10)" }
}

extension ReadJSON {
    /// A string, a number or the amount of money; empty for anything else.
    var plain: String { string ?? (int ?? self["amount"].int).map { String($0) } ?? "" }

    func cells(_ names: String...) -> [String] { names.map { self[$0].plain } }
}

extension APIResponse {
    /// Returns some columns of each row of a CSV file.
    func columns(_ names: String...) throws -> [[String]] { try columns(named: names) }

    func columns(named names: [String]) throws -> [[String]] {
        var rows = [[String]]()
        var cells = [""]
        var isQuoted = false
        for character in text.trimmingPrefix("\u{FEFF}") {
            switch character {
            case "\"": isQuoted.toggle()
            case "," where !isQuoted: cells.append("")
            case "\r\n" where !isQuoted:
                rows = rows + [cells]
                cells = [""]
            default: cells[cells.count - 1].append(character)
            }
        }
        let indexes = try names.map { try require(rows.first?.firstIndex(of: $0), "\(text)") }
        return rows.dropFirst().map { row in indexes.map { row[$0] } }
    }
}
