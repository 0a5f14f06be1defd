import FoundationEssentials

/// A file in `Tests/Expected` that a test must reproduce. With `GALA_REWRITE_SCRIPTS=1`, the test writes it instead.
package struct ExpectedText {
    private static let variable = "GALA_REWRITE_SCRIPTS"
    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../Expected")

    private let name: String

    package init(_ name: String) { self.name = name }

    /// Returns a report of the lines that differ, or nil if there are none.
    package func difference(from text: String) throws -> String? {
        let file = Self.folder.appending(path: name).standardized
        if ProcessInfo.processInfo.environment[Self.variable] == "1" {
            try FileManager.default.createDirectory(
                at: file.deletingLastPathComponent(),
                withIntermediateDirectories: true
            )
            try Data(text.utf8).write(to: file)
        }
        let expected = String(decoding: (try? Data(contentsOf: file)) ?? Data(), as: UTF8.self)
        if expected == text { return nil }
        let old = Self.lines(of: expected)
        let new = Self.lines(of: text)
        var report = ["Tests/Expected/\(name) differs (-expected, +actual):"]
        var heading = ""
        let changes = new.difference(from: old).map { change in
            switch change {
            case .remove(let index, let line, _): (index: index, text: "-\(line)", heading: Self.heading(old, index))
            case .insert(let index, let line, _): (index: index, text: "+\(line)", heading: Self.heading(new, index))
            }
        }
        for change in changes.sorted(by: { $0.index < $1.index }) {
            if change.heading != heading { report.append(change.heading) }
            heading = change.heading
            report.append(change.text)
        }
        report.append("If this is intended, run the test with \(Self.variable)=1, and commit the file.")
        return report.joined(separator: "\n")
    }

    private static func lines(of text: String) -> [Substring] {
        text.split(separator: "\n", omittingEmptySubsequences: false)
    }

    private static func heading(_ lines: [Substring], _ index: Int) -> String {
        String(lines[...index].last { $0.hasPrefix("#") } ?? "")
    }
}
