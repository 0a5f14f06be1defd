import APISiteServices

/// The page for a guest who comes back from paying without their cookie, as when a bank's app opens another browser.
///
/// The gateway uses the same URL after a payment and after a cancellation, and the visitor could be anybody, so the page
/// says nothing about the payment.
package struct CheckoutReturn: Sendable {
    private static let marker = "returned"

    /// The query for a return URL. A user with an account gets none, because they can sign in.
    package static func query(for call: PageCall) -> String { (try? call.user())?.isGuest == true ? "?" + marker : "" }

    /// Returns nil unless the request is for such a URL.
    static func page(for call: PageCall) -> PageReply? {
        call.query[marker] == nil
            ? nil : .page("checkout-return", CheckoutReturn(), title: tr("Your receipt comes by email"))
    }
}
