import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// Carries a form's personal fields across sign-in or a provider's page. They wait in cookies, because URLs reach logs,
/// the browser's history and the provider. The URL has only the draft's random id.
///
/// A browser holds one draft. It is not signed, because it only prefills a form.
package struct FormDraft {
    /// The field with the id, which the route must keep.
    package static let field = "draft"

    private static let lifetimeSeconds = 3_600
    /// Browsers drop cookies of more than 4,096 bytes. Two cookies hold the longest valid gift form.
    private static let cookieBytes = 3_900
    private static let cookieCount = 2
    /// The byte between the draft's values. UTF-8 never contains it.
    private static let separator: UInt8 = 0xFF

    let names: [String]
    let request: Request
    let isSecure: Bool

    private var cookieNames: [String] {
        (0..<Self.cookieCount).map { (isSecure ? "__Host-" : "") + "gala-draft-\($0)" }
    }

    /// Gives a submitted form an id if it has personal data.
    func identify(_ form: inout Form) {
        if names.contains(where: { form.text($0) != nil }) { form.suggest(RequestIdentity.minted(), for: Self.field) }
    }

    /// Stores the draft if the response redirects to a URL with its id. Any other redirect deletes it.
    func saving(_ form: Form, in response: Response) -> Response {
        guard !names.isEmpty, let location = response.headers[.location] else { return response }
        var rest: Substring = ""
        if let id = form.text(Self.field), location.contains(id) {
            let values = ([id] + names.map { form.text($0) ?? "" }).map { Array($0.utf8) }
            let text = Base64.encodeForAddresses(Array(values.joined(separator: [Self.separator])))
            if text.utf8.count <= Self.cookieCount * Self.cookieBytes { rest = text[...] }
        }
        var response = response
        for name in cookieNames where !rest.isEmpty || request.cookie(named: name) != nil {
            let cookie =
                "\(name)=\(rest.prefix(Self.cookieBytes)); Max-Age=\(rest.isEmpty ? 0 : Self.lifetimeSeconds)"
                + "; Path=/; HttpOnly; SameSite=Lax" + (isSecure ? "; Secure" : "")
            response.headers.append(HTTPField(name: .setCookie, value: cookie))
            rest = rest.dropFirst(Self.cookieBytes)
        }
        return response
    }

    /// Fills in the draft that a form names, or adds a notice if the browser does not have it.
    func restore(_ form: inout Form) {
        guard !names.isEmpty, let id = form.text(Self.field) else { return }
        let text: String = cookieNames.compactMap { request.cookie(named: $0) }.joined()
        let values = (Base64.decodeForAddresses(text) ?? []).split(
            separator: Self.separator,
            omittingEmptySubsequences: false
        )
        .map { String(decoding: $0, as: UTF8.self) }
        guard values.first == id, values.count == names.count + 1 else {
            form = form.withNotice(tr("Please check the form and send it again"))
            return
        }
        for (name, value) in zip(names, values.dropFirst()) where !value.isEmpty { form.put(value, for: name) }
    }
}

extension PageRoute {
    /// The same route, which preserves these fields in a ``FormDraft`` and never puts them into a URL.
    package func drafting(_ names: [String]) -> PageRoute {
        var route = self
        route.drafted = names
        return route
    }
}
