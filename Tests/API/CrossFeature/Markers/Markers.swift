import Foundation

@testable import APITestSupport

/// The values to search for: the script's variables whose names are capitalized.
struct Markers: Sendable {
    private static let stem = "zqxj"

    let names: Set<String>
    /// The names of the generated words, by the letters after the stem.
    private var words: [String: String] = [:]
    /// Values of a prescribed form, such as dates, and secrets that the server chose.
    private var literals: [(name: String, text: String)] = []

    init(_ variables: [String: String]) {
        names = Set(variables.keys.filter(Self.isMarker))
        for (name, text) in variables where names.contains(name) {
            if text.hasPrefix(Self.stem) {
                words[String(text.dropFirst(Self.stem.count))] = name
            } else {
                literals.append((name, text))
            }
        }
    }

    static func isMarker(_ variable: String) -> Bool { variable.first?.isUppercase == true }

    /// Returns a word that is valid in names, codes and addresses, and that no encoding escapes.
    static func word(_ number: Int) -> String {
        let letters = String(1_000 + number).utf8.map { $0 - UInt8(ascii: "0") + UInt8(ascii: "a") }
        return stem + String(decoding: letters, as: UTF8.self)
    }

    func found(in text: String) -> Set<String> {
        // The first letter may have been capitalized by itself.
        let tail = String(Self.stem.dropFirst())
        let endings = [tail, tail.uppercased()].flatMap { text.parts(after: $0, upTo: " \"<,\n") }
        let contained = text.withCString { start in literals.filter { strstr(start, $0.text) != nil } }
        return Set(endings.compactMap { words[$0.prefix(4).lowercased()] } + contained.map(\.name))
    }

    /// Returns the searchable text of a body or an attachment.
    static func text(of data: Data) throws -> String {
        if data.starts(with: "%PDF".utf8) { return try StatementScene.text(ofPDF: data) }
        let text = String(decoding: data, as: UTF8.self)
        // A zero byte would end the search.
        if strlen(text) < text.utf8.count { return String(decoding: data.filter { $0 != 0 }, as: UTF8.self) }
        return text.hasPrefix("BEGIN:VCALENDAR") ? text.replacing("\r\n ", with: "") : text
    }

    /// Returns a mail's text, followed by that of its attachments.
    static func text(of mail: MailScene.Mail) throws -> String {
        let attachments = mail.text.components(separatedBy: "\r\n\r\n").compactMap { part in
            // The outbox has taken the padding for a soft line break.
            let digits = part.prefix { $0 != "-" && $0 != "=" }.filter { !$0.isNewline }
            return Data(base64Encoded: digits + String(repeating: "=", count: (4 - digits.count % 4) % 4))
        }
        return try ([mail.text.replacing("\r\n ", with: "")] + attachments.map(text)).joined(separator: "\n")
    }
}
