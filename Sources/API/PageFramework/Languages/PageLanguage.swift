import APIRequestHandling
package import APISiteServices
import HTTPTypes
package import Hummingbird

/// Chooses the language of a page: by `?lang=`, else by the cookie that `?lang=` sets, else by `Accept-Language`.
package enum PageLanguage {
    /// The language of the request being handled. Templates, `tr` and the formatters follow it.
    @TaskLocal package static var current = Language.english
    /// Whether the page exists in all languages.
    @TaskLocal static var isNegotiated = false

    /// The visitor's language. Nil on a page that has no translation, and in the API.
    package static var negotiated: Language? { isNegotiated ? current : nil }

    package static let parameter = "lang"
    package static let cookieName = "gala-language"
    /// The cookie's lifetime, which is the longest that browsers allow.
    private static let cookieLifetimeSeconds = 400 * Int.secondsPerDay

    /// The prefixes of the routes that have no translation: those for organizers, staff and admins, and the
    /// capabilities other than giving, tickets, support, invitations to meetings and ordering a helper.
    private static let englishPaths = [
        "/associate", "/console", "/dashboards", "/dispatch", "/events/{event}/door", "/files", "/me/calendar",
        "/meetings", "/organiz", "/report", "/support/call", "/support/cases/{case}/history", "/support/held",
    ]

    static func isTranslated(_ path: String) -> Bool {
        !englishPaths.contains { path.utf8.starts(with: $0.utf8) }
    }

    /// Returns whether a route follows the visitor's language. Support agents get the support pages in English, because
    /// their tools have no translation.
    static func isTranslated(_ route: PageRoute, for caller: Caller?) -> Bool {
        route.isTranslated && !(route.path.hasPrefix("/support") && caller?.roles.handlesCases == true)
    }

    package static func of(_ request: Request) -> Language {
        switched(in: request) ?? request.cookie(named: cookieName).flatMap { Language(rawValue: String($0)) }
            ?? negotiate(request.headers[.acceptLanguage] ?? "")
    }

    /// Returns the language that the URL names, if any.
    static func switched(in request: Request) -> Language? {
        guard let query = request.uri.query else { return nil }
        return URLText.fields(query)[parameter].flatMap(language(ofTag:))
    }

    /// Returns the `Set-Cookie` value that remembers a choice.
    static func cookie(_ language: Language, isSecure: Bool) -> String {
        "\(cookieName)=\(language.rawValue); Max-Age=\(cookieLifetimeSeconds); Path=/; HttpOnly; SameSite=Lax"
            + (isSecure ? "; Secure" : "")
    }

    /// Returns the available language with the greatest weight in an `Accept-Language` header, or English.
    static func negotiate(_ header: String) -> Language {
        let choices = WeightedChoice.list(header)
        let named = choices.compactMap { language(ofTag: $0.name) }
        var best = (language: Language.english, weight: 0.0)
        for choice in choices where choice.weight > best.weight {
            let found =
                choice.name == "*" ? Language.allCases.first { !named.contains($0) } : language(ofTag: choice.name)
            if let found { best = (found, choice.weight) }
        }
        return best.language
    }

    /// Ignores the region: `de-AT` is German.
    private static func language(ofTag tag: String) -> Language? {
        Language(rawValue: tag.prefix { $0 != "-" && $0 != "_" }.lowercased())
    }
}

extension Language {
    /// The language's name in itself.
    package var endonym: String {
        switch self {
        case .english: "English"
        case .german: "Deutsch"
        case .spanish: "Español"
        case .french: "Français"
        }
    }
}

/// An entry of the language switch in the footer.
struct LanguageLink: Sendable {
    let code: String
    let name: String
    let address: String
    let isCurrent: Bool

    /// Returns the links to the requested page in each language.
    static func all(keeping query: String?) -> [LanguageLink] {
        let kept = (query ?? "").split(separator: "&")
            .filter { !$0.hasPrefix(PageLanguage.parameter + "=") }
        let start = "?" + kept.map { "\($0)&" }.joined() + PageLanguage.parameter + "="
        let current = PageLanguage.current
        return Language.allCases.map {
            LanguageLink(code: $0.rawValue, name: $0.endonym, address: start + $0.rawValue, isCurrent: $0 == current)
        }
    }
}

extension PageCall {
    /// The language in which the page is rendered.
    var language: Language { PageLanguage.current }
}

extension Request {
    func cookie(named name: String) -> Substring? {
        let start = name + "="
        for field in headers[values: .cookie] {
            for part in field.split(separator: ";") {
                let pair = part.drop { $0 == " " }
                if pair.hasPrefix(start) { return pair.dropFirst(start.count) }
            }
        }
        return nil
    }
}
