package import HTTPTypes

/// The result of an action, for the template `answer`: a status lamp, a message and links to the next steps.
package struct ResultView: Sendable {
    /// The status indicator.
    package enum Lamp: Sendable {
        /// Success.
        case lit
        /// The outcome is not known yet.
        case waiting
        /// Failure.
        case red
        /// Neutral.
        case off
    }

    package struct Link: Sendable {
        let address: String
        let text: String
        /// Whether the link is styled as a secondary button.
        var isQuiet = false

        package init(_ address: String, _ text: String, isQuiet: Bool = false) {
            self.address = address
            self.text = text
            self.isQuiet = isQuiet
        }
    }

    /// The CSS class of the status indicator.
    let bulb: String
    let icon: String
    let headline: String
    let lead: String
    let links: [Link]
    /// An external link. The browser follows it automatically, once, if the redirect to this page ends in `#go`.
    private(set) var elsewhere: Link?
    private let isWaiting: Bool

    package init(_ lamp: Lamp, _ headline: String, _ lead: String, _ links: [Link]) {
        (bulb, icon) =
            switch lamp {
            case .lit: ("lit", "tick")
            case .waiting: ("wait", "clock")
            case .red: ("bad", "cross")
            case .off: ("", "info")
            }
        isWaiting = lamp == .waiting
        self.headline = headline
        self.lead = lead
        self.links = links
    }

    /// Returns a copy with a link to the external site that decides the outcome, such as the payer's bank.
    package func leading(to address: String, _ text: String) -> ResultView {
        var view = self
        view.elsewhere = Link(address, text)
        return view
    }

    /// Returns the page. It refreshes itself while the outcome is pending, unless it links to an external site.
    package func page(status: HTTPResponse.Status = .ok) -> PageReply {
        let seconds = isWaiting && elsewhere == nil ? 3 : nil
        return .page("answer", self, title: headline, status: status, refreshSeconds: seconds)
    }
}
