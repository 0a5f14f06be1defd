import Domain
import HTTPTypes
import Hummingbird
import NIOCore
import Outbound

/// The layout of the sandbox gateway's checkout page and dashboard.
enum SandboxHTML {
    /// - Parameter body: HTML.
    static func page(_ title: String, _ body: String, status: HTTPResponse.Status = .ok) -> Response {
        let html = """
            <!doctype html><html lang="en"><head><meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1"><title>\(title.htmlEscaped)</title>
            <link rel="icon" href="data:,"><style>\(style)</style></head><body><main>
            <p class="note">Gala sandbox. No money moves. Never enter a real card.</p>
            <h1>\(title.htmlEscaped)</h1>\(body)</main></body></html>
            """
        return Response(
            status: status,
            headers: [.contentType: "text/html; charset=utf-8", .cacheControl: "no-store"],
            body: .init(byteBuffer: ByteBuffer(string: html))
        )
    }

    static func alert(_ message: String?) -> String { message.map { "<p role=\"alert\">\($0.htmlEscaped)</p>" } ?? "" }

    /// Formats an amount in Stripe's units, as in `12.50 USD`.
    static func money(_ amount: Int64, _ currency: String) -> String {
        guard let money = StripeAmount.money(amount, currency) else { return "\(amount) \(currency)".htmlEscaped }
        return MoneyFormat.english.withCode(money)
    }

    private static let style = """
        :root{color-scheme:light dark}*{box-sizing:border-box}body{margin:0;font:17px/1.5 system-ui,sans-serif}
        main{max-width:34rem;margin:0 auto;padding:1.25rem;overflow-wrap:anywhere}h1{font-size:1.5rem}h2{font-size:1.2rem}
        .note,small{opacity:.8;font-size:.9rem}.total{font-size:2rem;margin:0}label{display:block;margin:.7rem 0;flex:1 1 7rem}
        input,button{font:inherit;padding:.55rem .8rem;border:1.5px solid;border-radius:.5rem}input{display:block;width:100%}
        button{background:#1d4ed8;border-color:#1d4ed8;color:#fff;cursor:pointer;margin:.7rem 0}
        .row{display:flex;flex-wrap:wrap;gap:0 .7rem;align-items:end}section{border-top:1px solid;margin-top:1rem}
        [role=alert]{border-left:4px solid #dc2626;padding:.4rem .8rem;font-weight:600}td{padding-right:1rem}
        """
}
