import Domain
import HTTPTypes
import Hummingbird
import NIOCore

/// The test card page. `/card?return=URL` links back to the URL with the chosen card's token.
enum CardPage {
    private static let cards = [
        ("tok_ok", "A card that pays", "At once"),
        ("tok_action", "A card whose bank asks first", "You confirm on the next page"),
        ("tok_late", "A card that takes its time", "It pays after two seconds"),
        ("tok_timeout", "A card whose bank does not answer", "It pays, and tells so later"),
        ("tok_declined", "A card that is declined", "You pay nothing"),
    ]

    static func response(_ request: Request) throws -> Response {
        guard let returnURL = request.uri.queryParameters.get("return"),
            returnURL.hasPrefix("http://") || returnURL.hasPrefix("https://")
        else { throw HTTPError(.badRequest, message: "Open this page with ?return= and an address.") }
        let mark = returnURL.contains("?") ? "&" : "?"
        let links = cards.map { token, name, about in
            "<li><a href=\"\("\(returnURL)\(mark)card=\(token)".htmlEscaped)\">\(name)<small>\(about)</small></a></li>"
        }
        let html = """
            <!doctype html><html lang="en"><head><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1"><title>Choose a test card</title>
            <style>\(style)</style></head><body><main><h1>Choose a test card</h1>
            <p>This page stands for that of a payment provider. No money moves.</p><ul>\(links.joined())</ul></main></body></html>
            """
        return Response(
            status: .ok,
            headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
            body: .init(byteBuffer: ByteBuffer(string: html))
        )
    }

    private static let style = """
        :root{color-scheme:light dark}body{margin:0;font:17px/1.5 system-ui,sans-serif}
        main{max-width:30rem;margin:0 auto;padding:2rem 1.25rem}ul{list-style:none;padding:0}
        a{display:block;padding:.8rem 1.1rem;margin:.6rem 0;border:1.5px solid;border-radius:.6rem;color:inherit;text-decoration:none}
        a:hover,a:focus-visible{outline:3px solid}small{display:block;opacity:.75}
        """
}
