package import APIRequestHandling
package import APISiteServices
import Hummingbird

package struct DocumentCorrectionRoutes: PlatformRouteGroup {
    package static let title = "Corrections of documents"
    package static let about = """
        The holder of a receipt, statement or invoice is mailed when it is cancelled. This list has the wrong documents \
        that need a manager instead. `{number}` is the printed number, such as `R-000012` or `INV-000003`.
        """
    package static let problems = [changed]

    private static let changed = ProblemKind(
        "correction-changed",
        409,
        "The replacement has changed since it was printed."
    )
    private static let path = "/v1/organizations/{id}/document-corrections"

    private let platform: Platform

    package init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
    }

    package var routes: [Route] {
        [
            Route(
                .get(Self.path),
                "Lists the wrong documents whose holders have not been notified.",
                details:
                    "`to-post` is cancelled, and its holder cannot be mailed. `outdated` is from an earlier release.",
                for: .users(foreign: 403),
                reply: .page(Self.correction)
            ) { call in
                try await platform.receipts.corrections(of: call.id("id"), call.page, for: call.user())
            },
            Route(
                .post(Self.path + "/{number}/send"),
                "Corrects a listed document, and mails its holder or lists it as `to-post`. Idempotent.",
                for: .users(foreign: 403),
                texts: ["number": Schema.string()],
                reply: .nothing,
                problems: [.organizationHidden]
            ) { call in
                try await platform.receipts.sendCorrection(call.documentNumber(), of: call.id("id"), by: call.user())
            },
            Route(
                .post(Self.path + "/{number}/done"),
                "Notes that a cancelled document and its replacement are in the post. Idempotent.",
                for: .users(foreign: 403),
                texts: ["number": Schema.string()],
                body: Self.lastPrinted,
                reply: .nothing,
                problems: [Self.changed, .illegalTransition]
            ) { call in
                try await platform.receipts
                    .finishCorrection(call.documentNumber(), lastPrinted: call.body, of: call.id("id"), by: call.user())
            },
        ]
    }

    @Sendable private static func lastPrinted(_ body: inout Body) -> DocumentNumber? {
        let about = "The `replacement` that was printed, or else `{number}`. The request fails if there is another now."
        let text = body.alternative("lastPrinted", TextRule.text(1...40), about)
        let number = text.flatMap { DocumentNumber($0) }
        body.check(
            text == nil || number != nil,
            at: "lastPrinted",
            code: "invalid",
            "must be a number such as R-000012"
        )
        return number
    }

    private static let correction = ResponseSchema<ListedCorrection>(
        "DocumentCorrection",
        [
            .text("number") { $0.number.description },
            .choice("status", PendingCorrection.Status.allCases.map(\.name)) { $0.status.name },
            .text("name", .orNull) { $0.recipient.name },
            .text("address", .orNull) { $0.recipient.address },
            .text("replacement", .orNull) { $0.replacement?.description },
        ]
    )
}

extension Call {
    fileprivate func documentNumber() throws(Problem) -> DocumentNumber {
        guard let number = context.parameters.get("number").flatMap(DocumentNumber.init) else { throw .notFound() }
        return number
    }
}
