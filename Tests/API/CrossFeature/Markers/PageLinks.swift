import Foundation

/// Finds the addresses that a response or a mail leads to. Pages do not declare their filters, but link to them.
enum PageLinks {
    /// - Parameter site: The origin with which absolute links begin.
    static func all(in text: String, at path: String, site: String, _ values: [String: [String]]) -> [String] {
        let links =
            text.parts(after: "=\"/", upTo: "\"#").map { "/" + $0 }
            + text.parts(after: "href=\"?", upTo: "\"#").map { path + "?" + $0 }
            + text.parts(after: site + "/", upTo: "\"#<>\\ \r\n").map { "/" + $0 }
        return links.map { $0.utf8.contains(UInt8(ascii: "&")) ? $0.replacing("&amp;", with: "&") : $0 }
            + filters(in: text, at: path, values)
    }

    /// Returns an address for each option and text field of the forms that are sent with `GET`.
    private static func filters(in html: String, at path: String, _ values: [String: [String]]) -> [String] {
        var addresses: [String] = []
        var action: String? = nil
        var name: String = ""
        guard html.parts(after: "<form", upTo: ">").contains(where: isFilter) else { return [] }
        for tag in html.parts(after: "<", upTo: ">") {
            if tag.hasPrefix("form"), isFilter(tag) { action = attribute("action", of: tag) ?? path }
            if tag == "/form" { action = nil }
            guard let action, ["input", "select", "option", "button"].contains(where: tag.hasPrefix) else { continue }
            name = attribute("name", of: tag) ?? name
            let choices = [attribute("value", of: tag) ?? ""] + values["?" + name, default: []]
            addresses += choices.filter { !$0.isEmpty }.map { "\(action)?\(name)=\($0.replacing(" ", with: "+"))" }
        }
        return addresses
    }

    private static func isFilter(_ form: String) -> Bool { attribute("method", of: form) != "post" }

    private static func attribute(_ name: String, of tag: String) -> String? {
        tag.parts(after: " \(name)=\"", upTo: "\"").first
    }
}
