import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

extension Problem {
    /// Maps an error thrown by a page handler to a problem.
    static func of(_ error: any Error) -> Problem {
        switch error {
        case let problem as Problem: problem
        case let error as DomainError: Problem(error)
        case let error as any ProblemConvertible: error.problem
        case let error as TransactionError: Problem(error, location: "/")
        case let error as HTTPError where error.status == .notFound: .notFound()
        case is CancellationError: Problem(KeyValueError.stopping, location: "/")
        default: .internalError
        }
    }

    /// A cross-site form submission.
    static let crossSiteForm = Problem(
        status: .forbidden,
        code: "forbidden",
        title: trKey("The form came from another site."),
        detail: trKey("The form was not accepted. Please fill it in again.")
    )

    /// What went wrong, in the page's language. A detail without a translation gives way to a translated title.
    var message: String {
        detail.flatMap(ServiceMessages.translation) ?? ServiceMessages.translation(title) ?? detail ?? title
    }

    /// When to try again after a rate limit, in the page's language.
    var waitAdvice: String {
        let seconds = headers[.retryAfter].flatMap { Int($0) } ?? 1
        let wait =
            seconds > 120 ? tr((seconds + 59) / 60, "a minute", "{n} minutes") : tr(seconds, "a second", "{n} seconds")
        return tr("Please wait \(wait), then try again.")
    }

    /// Whether the request had no effect and may succeed if retried shortly.
    var isTransient: Bool { status == .serviceUnavailable }
}

extension FormRejection {
    /// Returns nil unless the problem is a definite rejection. Unknown outcomes and outages get an error page.
    init?(_ problem: Problem, of form: Form) {
        switch problem.status.code {
        case 402, 403, 409, 410, 412, 422: self.init(form: form.refused(problem), status: problem.status.code)
        case 429:
            // The attempt id stays, because an earlier submission of this form may have taken effect.
            let reason = problem.detail.flatMap(ServiceMessages.translation) ?? tr("Too many attempts") + "."
            self.init(
                form: form.withNotice(reason + " " + problem.waitAdvice),
                status: 429,
                retryAfter: problem.headers[.retryAfter]
            )
        default: return nil
        }
    }
}

/// An error page: the failure and the next step. It never claims an outcome that is not known.
struct ProblemView: Sendable {
    let headline: String
    let lead: String
    let detail: String?
    /// A link to offer in addition to the start page.
    var next: Link?
    /// The texts of a form that cannot be shown again.
    var typed: [String] = []
    /// The request's id in the logs; set only for internal errors.
    let requestID: String?

    struct Link: Sendable {
        let address: String
        let text: String
    }

    init(_ problem: Problem, _ request: Request, requestID: String) {
        let isForm = request.method == .post
        var detail: String?
        var id: String?
        switch (problem.status.code, problem.code) {
        case (404, _), (405, _), (501, _):
            headline = tr("Page not found")
            lead = tr("The address may be mistyped, or the page may have been removed.")
        case (401, _):
            headline = tr("Please sign in")
            lead = tr("You need to sign in to see this page.")
        case (403, _):
            headline =
                problem.matches(.forbidden) && problem.detail != nil
                ? tr("This form was not accepted") : tr("You do not have access to this page")
            lead =
                problem.detail.flatMap(ServiceMessages.translation)
                ?? tr("If you need access, ask the person who manages it.")
        case (429, _):
            headline = tr("Too many attempts")
            lead = problem.waitAdvice
            detail = problem.detail.flatMap(ServiceMessages.translation)
        case (503, "gateway-unavailable"):
            headline = tr("Payments are temporarily unavailable")
            lead = problem.message
        case (503, ProblemKind.dateUnconfirmed.code):
            headline = tr("Payments are temporarily unavailable")
            lead = tr(
                "Our server was off for a while, and its date has to be confirmed. Nothing was charged just now. If you have already paid, your payment will be booked. Otherwise, please try again later."
            )
        case (503, _):
            headline = tr("This site is temporarily unavailable")
            lead =
                isForm
                ? tr("Nothing was changed and nothing was charged. Please try again in a few seconds.")
                : tr("This page will reload in a few seconds.")
        case (504, _):
            headline = tr("We do not know yet whether that worked")
            lead = tr("We did not receive a confirmation. Please check before you try again.")
        case (500, _):
            headline = tr("Something went wrong")
            lead = tr("Sorry, the problem is on our side.")
            id = requestID
        default:
            headline = tr("That did not work")
            lead = problem.message
        }
        if isForm, detail == nil, [413, 429, 503].contains(problem.status.code) {
            detail = tr("Go back, and send the form again: what you typed is still there.")
        }
        self.detail = detail
        self.requestID = id
        if problem.matches(.secondFactorNeeded) {
            next = Link(address: "/me/second-factor", text: tr("Add a second factor"))
        }
        if request.method == .get, problem.status.code >= 500 || problem.status.code == 429 {
            next = Link(address: request.uri.description, text: tr("Try again"))
        }
    }
}
