internal import APIKit
internal import DomainMeetings

/// Parses the people to invite, as they are typed, or pasted from a mail program or a spreadsheet:
///
///     ada@example.org, "Doe, Jo" <jo@example.org>; Gus Grey gus@example.org
///     berta
///     @carl@home
///
/// A word with an `@` inside is an address. Any other word, or one that begins with `@`, is a username. Nothing is
/// validated here: the service names what it refuses.
enum InviteeList {
    static func parse(_ text: String) -> [MeetingInvitee] {
        text.split(whereSeparator: \.isNewline).flatMap { entries(in: $0) }.flatMap(invitees(in:))
    }

    /// Splits a line at the commas and semicolons outside quotation marks, which are dropped.
    private static func entries(in line: Substring) -> [String] {
        var (entries, isQuoted) = ([""], false)
        for character in line {
            if "\"“”„".contains(character) {
                isQuoted.toggle()
            } else if !isQuoted, character == "," || character == ";" {
                entries.append("")
            } else {
                entries[entries.count - 1].append(character)
            }
        }
        return entries
    }

    private static func invitees(in entry: String) -> [MeetingInvitee] {
        let words = entry.split { $0.isWhitespace || $0 == "<" || $0 == ">" }.map(String.init)
        let isAddress = { (word: String) in word.contains("@") && !word.hasPrefix("@") }
        let addresses = words.filter(isAddress).map { String($0.trimmingPrefix("mailto:")) }
        guard let last = addresses.last else {
            // Several words are more likely a person's name without an address than a list of usernames.
            if words.count > 1, !words.allSatisfy({ $0.hasPrefix("@") }) {
                return [.user(username: words.joined(separator: " "))]
            }
            return words.map { .user(username: String($0.trimmingPrefix("@"))) }
        }
        let name = words.filter { !isAddress($0) }.joined(separator: " ")
        let named = MeetingInvitee.guest(email: last, name: String((name.isEmpty ? last : name).prefix(200)).trimmed)
        return addresses.dropLast().map { .guest(email: $0, name: String($0.prefix(200))) } + [named]
    }
}
