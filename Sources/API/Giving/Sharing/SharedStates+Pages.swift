package import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// The visitors who can get the same markup.
struct PageAudience: Hashable, Sendable {
    enum Kind: Sendable {
        case anonymous
        /// The header links to the guest's own page.
        case guest
        /// Only the content is shared, because the header and the footer name the visitor.
        case signedIn
    }

    let kind: Kind
    let language = PageLanguage.current
}

extension PageAudience {
    /// Returns nil if the page cannot be shared, as when its form is prefilled or was submitted. Other parameters and
    /// cookies, as for tracking, change nothing.
    fileprivate init?(of call: PageCall, _ sessions: PageSessions) {
        guard call.request.isRead, !call.form.isPrefilled, call.query["attempt"] == nil else { return nil }
        if call.isSignedIn {
            self.init(kind: .signedIn)
        } else if call.context.caller == nil {
            self.init(kind: sessions.hasGuestPage(call.request) ? .guest : .anonymous)
        } else {
            return nil
        }
    }
}

extension SharedStates {
    /// Returns a state's page, which is rendered only once for each audience while the event is busy.
    ///
    /// - Parameter content: Returns the content, with the given form as its own. Apart from that form, it may depend only
    ///   on the state, the language, and whether the visitor is signed in.
    package func page(
        of state: State,
        for call: PageCall,
        _ sessions: PageSessions,
        content: (Form) -> PageContent
    ) async -> PageReply {
        if !state.event.isHidden, let audience = PageAudience(of: call, sessions),
            let (pending, isFirst) = rendering(of: state, for: audience)
        {
            if isFirst { return Self.render(content, for: call, PendingRendering.Duty(pending)) }
            if let rendering = await pending.value() { return rendering.reply(for: call.form) }
        }
        return PageReply(kind: .content(content(call.form)))
    }

    /// Renders the page for the first visitor of an audience, and shares it with the others.
    private static func render(
        _ content: (Form) -> PageContent,
        for call: PageCall,
        _ duty: PendingRendering.Duty
    ) -> PageReply {
        let attempt = call.form.attempt
        if call.isSignedIn {
            let own = content(call.form)
            let brand = PageBrand(PageScope.current.site, host: PageScope.current.host)
            let text = PageFrame(own, brand: brand, isSignedIn: true).contentText
            let rendering = SharedRendering(text, .content(own), attempt: attempt, secret: call.form.token)
            duty.fulfil(rendering)
            return rendering.reply(for: call.form)
        }
        var form = call.form
        let nonce = form.guestNonce
        form.put(nonce, for: GuestAdmission.nonceField)
        var own = content(form)
        own.didRender = { duty.fulfil(SharedRendering($0, .page($1), attempt: attempt, secret: nonce)) }
        return PageReply(kind: .content(own))
    }
}
