import Foundation

/// What the page of a date shows. It searches bytes, because a run reads hundreds of pages.
struct DatePage {
    private let html: Data

    init(_ html: String) { self.html = Data(html.utf8) }

    var start: WallTime? { texts(after: "data-start=\"", upTo: "\"").first.map { WallTime($0) } }
    var end: WallTime? { texts(after: "data-end=\"", upTo: "\"").first.map { WallTime($0) } }
    var isCancelled: Bool { !texts(after: "This date is cancelled", upTo: "<").isEmpty }
    /// The locations, agendas, minutes and file names, which all begin with a tilde.
    var markers: Set<String> { Set(texts(after: ">~", upTo: "<").map { "~" + $0.prefix { $0 != "." } }) }
    var tally: String? { content(ofTag: "Answers</dt><dd><a") }
    var fileLinks: [String] {
        texts(after: "<ul class=\"files\"", upTo: "</ul>").flatMap { DatePage($0).texts(after: "href=\"", upTo: "\"") }
    }

    /// The guest's answer for the present time.
    var answer: String? {
        let label = content(ofTag: "</bdi>: <span class=\"state") ?? content(ofTag: "Your answer</dt><dd")
        return label?.hasSuffix("(old time)") == true ? "No answer" : label
    }

    /// The days to which the list of dates links.
    var listedDays: [Int] {
        texts(after: "class=\"open\" href=\"", upTo: "\"").map { WallTime(String($0.suffix(16))).day }
    }

    private func content(ofTag opening: String) -> String? {
        texts(after: opening, upTo: "<").first.map { String($0.drop { $0 != ">" }.dropFirst()) }
    }

    private func texts(after opening: String, upTo closing: String) -> [String] {
        var found: [String] = []
        var position: Int = 0
        while let start = html.range(of: Data(opening.utf8), in: position..<html.count)?.upperBound,
            let end = html.range(of: Data(closing.utf8), in: start..<html.count)?.lowerBound
        {
            found.append(String(decoding: html[start..<end], as: UTF8.self))
            position = end
        }
        return found
    }
}
