import APIRequestHandling
import DomainMeetings

/// Parses the people to invite, as they are typed, or pasted from an email program or a spreadsheet:
///
///     ada@example.org, Doe, Jo <jo@example.org>; Gus Grey gus@example.org, @dora
///     @carl@home
///
/// A word with an `@` inside is an address, and one that begins with `@` is a username. Any other word is never a
/// username: it may be a part of a name, and would then invite a stranger's account.
///
/// Addresses and usernames are not validated here: the error of ``Meetings`` names those that it refuses.
struct InviteeList {
    private(set) var invitees: [MeetingInvitee] = []
    /// The entries that could be either a username or a part of a name. The page refuses a list that has one.
    private(set) var ambiguous: [String] = []

    init(_ text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            for entry in Self.joiningNames(Self.entries(in: line)) {
                if entry.isBare {
                    ambiguous.append(entry.name)
                } else {
                    invitees += entry.invitees
                }
            }
        }
    }

    /// Splits a line at the commas and semicolons outside quotation marks, which are dropped.
    private static func entries(in line: Substring) -> [Entry] {
        var entries = [Entry()]
        var isQuoted = false
        for character in line {
            let last = entries.count - 1
            if "\"“”„".contains(character) {
                isQuoted.toggle()
            } else if !isQuoted, character == "," || character == ";" {
                entries[last].endsWithComma = character == ","
                entries.append(Entry())
            } else {
                entries[last].text.append(character)
                entries[last].unquoted.append(isQuoted ? " " : character)
            }
        }
        return entries
    }

    /// Joins the two entries of `Doe, Jo <jo@example.org>`, which email programs copy without quotation marks.
    private static func joiningNames(_ line: [Entry]) -> [Entry] {
        var joined: [Entry] = []
        for var entry in line {
            if let surname = joined.last, surname.looksLikeName, surname.endsWithComma, entry.isUnquotedNameAndAddress {
                entry.text = "\(joined.removeLast().name), \(entry.text)"
            }
            joined.append(entry)
        }
        return joined
    }
}

/// The text between two separators.
private struct Entry {
    var text = ""
    /// The text with its quotations blanked out.
    var unquoted = ""
    var endsWithComma = false

    /// A quoted address beside another one is a display name, as in `"jo@old.example" <jo@new.example>`.
    var addresses: [String] {
        let outside = Self.words(in: unquoted).filter(Self.isAddress)
        return (outside.isEmpty ? words.filter(Self.isAddress) : outside).map { String($0.trimmingPrefix("mailto:")) }
    }

    var name: String { words.filter { !Self.isAddress($0) }.joined(separator: " ") }

    /// Whether the entry has no address, and a word that is not marked as a username.
    var isBare: Bool { addresses.isEmpty && words.contains { !$0.hasPrefix("@") } }

    var looksLikeName: Bool { isBare && text.contains { $0.isLetter && !$0.isLowercase } }

    var isUnquotedNameAndAddress: Bool { text == unquoted && addresses.count == 1 && !name.isEmpty }

    var invitees: [MeetingInvitee] {
        guard let last = addresses.last else { return words.map { .user(username: String($0.dropFirst())) } }
        let named = MeetingInvitee.guest(email: last, name: String((name.isEmpty ? last : name).prefix(200)).trimmed)
        return addresses.dropLast().map { .guest(email: $0, name: String($0.prefix(200))) } + [named]
    }

    private var words: [String] { Self.words(in: text) }

    private static func words(in text: String) -> [String] {
        text.split { $0.isWhitespace || $0 == "<" || $0 == ">" }.map(String.init)
    }

    private static func isAddress(_ word: String) -> Bool { word.contains("@") && !word.hasPrefix("@") }
}
