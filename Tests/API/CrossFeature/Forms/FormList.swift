import Foundation
import TestAssertions
import Testing

/// The parsed `Tests/Support/PageAccess/forms.txt`, whose head explains the format.
struct FormList {
    struct Edit {
        let template: String
        let user: String
        let address: String
        let otherAddress: String?
        let field: String
        let theirs: String
        let rival: String
        /// As `name=value&…`.
        let mine: String

        init(_ line: Substring) throws {
            let parts = line.components(separatedBy: " | ")
            let words = parts[0].components(separatedBy: " ")
            try requireComparison(parts.count, ==, 4, "\(line)")
            try requireComparison(words.count, >=, 4, "\(line)")
            try requireComparison(words[0], ==, "edit", "\(line)")
            template = words[1]
            user = words[2]
            address = words[3]
            otherAddress = words.dropFirst(4).first
            field = String(parts[1].prefix { $0 != "=" })
            theirs = String(parts[1].dropFirst(field.count + 1))
            rival = parts[2]
            mine = parts[3] == "-" ? "" : parts[3]
        }
    }

    enum Step {
        case request(PageMatrix.Request)
        case edit(Edit)
    }

    private(set) var steps: [Step] = []
    private(set) var exempt: [String] = []

    var edits: [Edit] { steps.compactMap { if case .edit(let edit) = $0 { edit } else { nil } } }

    init() throws {
        let file = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../Support/PageAccess/forms.txt")
        let text = try String(contentsOfFile: file.standardized.path, encoding: .utf8)
        for line in text.split(separator: "\n") where !line.hasPrefix("#") {
            if line.hasPrefix("exempt ") {
                exempt += line.components(separatedBy: " ").dropFirst()
            } else {
                steps.append(try line.hasPrefix("let ") ? .request(PageMatrix.request(line)) : .edit(Edit(line)))
            }
        }
    }

    /// Returns what must change in the list, or in the templates, for both to agree.
    ///
    /// - Parameter files: The page files by name, such as `Templates/summary.mustache`.
    func differences(from files: [String: String]) -> [String] {
        var unused = exempt
        var differences = [String]()
        let edited = Set(edits.map(\.template))
        for (path, text) in files where path.hasSuffix(".mustache") {
            let name = String(path.dropFirst("Templates/".count).dropLast(".mustache".count))
            for form in Self.formsWithInputs(in: text, files) {
                if form.contains("name=\"baseline\""), edited.contains(name) { continue }
                if let index = unused.firstIndex(of: name) {
                    unused.remove(at: index)
                } else {
                    differences.append("\(name) has a form that is not listed")
                }
            }
        }
        return (differences + unused.map { "\($0) is exempt too often" }).sorted()
    }

    private static func formsWithInputs(in template: String, _ files: [String: String]) -> [String] {
        let forms = template.components(separatedBy: "<form").dropFirst().map {
            $0.components(separatedBy: "</form>")[0]
        }
        return forms.filter { $0.contains("method=\"post\"") }.map { expandingPartials($0, files) }.filter { form in
            form.split(separator: "<").contains { tag in
                ["input", "select", "textarea"].contains { tag.hasPrefix($0) } && !tag.contains("type=\"hidden\"")
            }
        }
    }

    private static func expandingPartials(_ text: String, _ files: [String: String]) -> String {
        let parts = text.components(separatedBy: "{{>")
        return parts.dropFirst().reduce(parts[0]) { expanded, part in
            let name = part.prefix { $0 != "}" }
            let partial = expandingPartials(files["Templates/\(name).mustache"] ?? "", files)
            return expanded + partial + part.dropFirst(name.count + 2)
        }
    }
}
