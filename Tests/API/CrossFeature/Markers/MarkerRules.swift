import Foundation
import TestAssertions
import Testing

/// The exceptions of one file in `Tests/Support/Markers`. Each line is `SUBJECT[,SUBJECT…] [ITEM…] | REASON`.
struct MarkerRules {
    static let folder = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../Support/Markers")
        .standardized.path

    /// Subjects and items are shell patterns.
    private struct Rule {
        let subjects: [String]
        let items: [String]
        var usedPatterns: Set<String> = []
    }

    private let file: String
    private var rules: [Rule] = []

    init(_ file: String) throws {
        self.file = file
        let text = try String(contentsOfFile: "\(Self.folder)/\(file)", encoding: .utf8)
        for line in text.split(separator: "\n") where !line.hasPrefix("#") {
            let sides = line.components(separatedBy: " | ")
            try requireComparison(sides.count, ==, 2, "\(file): give a reason for \(line)")
            let words = sides[0].components(separatedBy: " ")
            let items = words.count > 1 ? Array(words.dropFirst()) : ["*"]
            rules.append(Rule(subjects: words[0].components(separatedBy: ","), items: items))
        }
    }

    mutating func allows(_ subject: String, _ item: String = "") -> Bool {
        for (index, rule) in rules.enumerated() {
            guard let subjectPattern = rule.subjects.first(where: { fnmatch($0, subject, 0) == 0 }),
                let itemPattern = rule.items.first(where: { fnmatch($0, item, 0) == 0 })
            else { continue }
            rules[index].usedPatterns.formUnion([subjectPattern, itemPattern])
            return true
        }
        return false
    }

    /// An exception that nothing needs could hide a later leak.
    func expectAllUsed() {
        for rule in rules {
            let unused = (rule.subjects + rule.items).filter { !rule.usedPatterns.contains($0) }
            if !unused.isEmpty { Issue.record("\(file): remove the unused exceptions \(unused)") }
        }
    }
}
