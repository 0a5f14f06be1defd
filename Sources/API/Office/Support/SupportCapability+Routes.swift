package import APIRequestHandling
package import APISiteServices
package import DomainSupport
import MailParsing

extension SupportCapability: RouteProvider, ProblemProvider {
    package static let routeGroups: [any RouteGroup.Type] = [
        SupportCaseRoutes.self, SupportIntakeRoutes.self, SupportTeamRoutes.self, InboundRoutes.self,
    ]
    package static let problems: [ProblemKind] = [
        .alreadyClaimed, .notMergeable, .alreadyRated, .notClosed, .caseFull, .tooManyCases, .requesterFixed,
        .requesterChanged,
    ]
}

extension SupportCapability: StoredResponseProvider {
    package static let storedResponseRules = [
        // A requester can list a case's messages too. Only agents see internal ones, and the history.
        StoredResponseRule(
            SupportSchemas.message.schema,
            revise: { stored, _, current in current.text(of: "subject") == SupportMessage.erasedText ? nil : stored },
            resource: { message in
                let path = "/v1/support/cases/{caseId}"
                return .paths(path + (message.value(of: "internal") == .bool(true) ? "/history" : "/messages"), path)
            }
        ),
        // A case's subject changes only by an erasure, of the case or of its author. The case itself stays readable.
        StoredResponseRule(
            SupportSchemas.supportCase.schema,
            revise: { stored, body, current in body.text(of: "subject") == current.text(of: "subject") ? stored : nil },
            resource: { _ in .path("/v1/support/cases/{id}") }
        ),
    ]
}

extension Platform {
    package var supportCases: SupportCases { registry[SupportCases.self] }
    package var supportTeams: SupportTeams { registry[SupportTeams.self] }
    package var supportInbound: SupportInbound { registry[SupportInbound.self] }

    /// - Throws: ``MaskedFileError`` if an answer would send a file whose link no longer works.
    package func releaseHeldMail(
        _ id: SupportCaseID,
        _ release: SupportInbound.Release = .asWritten,
        by actor: Actor
    ) async throws -> SupportCase {
        try await supportInbound.release(id, release, by: actor) {
            let (mail, original) = try await ParsedMail.receiving($0, for: supportInbound)
            if case .answer = release, mail.hasMaskedFile { throw MaskedFileError() }
            return InboundMessage(mail, original: original)
        }
    }
}

/// A held email cannot be sent as an answer, because one of its files had an access link that was masked.
struct MaskedFileError: Error {}

extension ProblemKind {
    package static let alreadyClaimed = ProblemKind("already-claimed", 409, "Another agent has the case.")
    static let notMergeable = ProblemKind("not-mergeable", 409, "The cases cannot be merged.")
    static let requesterFixed = ProblemKind("requester-fixed", 409, "The case cannot get another requester.")
    static let requesterChanged = ProblemKind("requester-changed", 409, "The case now has another requester.")
    static let notClosed = ProblemKind("not-closed", 409, "Only a closed case can be rated.")
    static let tooManyCases = ProblemKind("too-many-cases", 409, "The caller has raised too many cases today.")
    static let caseFull = ProblemKind("case-full", 409, "The case holds no more messages.")
}

extension Endpoint {
    package static let raiseCase = Endpoint.post("/v1/support/cases")
    package static let postCaseMessage = Endpoint.post("/v1/support/cases/{case}/messages")
    package static let logCall = Endpoint.post("/v1/support/calls")
    package static let mergeCase = Endpoint.post("/v1/support/cases/{case}/merge")
    package static let rateCase = Endpoint.post("/v1/support/cases/{case}/rating")

    package static func caseStep(_ step: SupportCases.Step) -> Endpoint {
        .post("/v1/support/cases/{case}/\(step.rawValue)")
    }
}
