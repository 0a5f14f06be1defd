import APIPageFramework
import APIRequestHandling
import APISiteServices

/// Lists the incorrect receipts, statements and invoices whose holders have not been notified. A manager sends each
/// correction, or marks it as posted.
struct DocumentCorrectionPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    private static let pageSize = 25

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organizations/{organization}/document-corrections",
                for: .users,
                performing: [
                    .post("/v1/organizations/{id}/document-corrections/{number}/send"),
                    .post("/v1/organizations/{id}/document-corrections/{number}/done"),
                ],
                show: show,
                send: resolve
            )
        ]
    }

    private struct File: Sendable {
        let number: String
        let path: String

        init(_ document: DocumentNumber) {
            number = document.description
            path =
                switch document {
                case .receipt: "receipts/\(document)/receipt.pdf"
                case .invoice: "ticket-invoices/\(document)/invoice.pdf"
                }
        }
    }

    private struct Row: Sendable {
        let document: File
        let replacement: File?
        let lastPrinted: String
        let who: String
        let postalAddress: String
        let isValid: Bool
        /// The label of the button that sends the correction. Nil if the correction can only go by post.
        let sending: String?

        init(_ listed: ListedCorrection, hasMail: Bool) {
            document = File(listed.number)
            replacement = listed.replacement.map(File.init)
            lastPrinted = (listed.replacement ?? listed.number).description
            who = listed.recipient.name ?? "No name"
            postalAddress = listed.recipient.address?.replacing("\n", with: ", ") ?? "No postal address"
            isValid = listed.isValid
            sending =
                listed.status == .outdated ? "Correct and notify" : listed.hasEmail && hasMail ? "Try email again" : nil
        }
    }

    private struct View: Sendable {
        let rows: [Row]
        let more: String?
        let wasSent: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let page = try await platform.receipts.corrections(
            of: visit.id,
            call.page(limit: Self.pageSize),
            for: call.user()
        )
        let view = View(
            rows: page.items.map { Row($0, hasMail: platform.notifications.hasMail) },
            more: call.next(page),
            wasSent: call.query["sent"] != nil
        )
        return .page("document-corrections", view, title: "Corrections to send: " + visit.name)
    }

    @Sendable private func resolve(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        guard let number = call.form.text("number").flatMap(DocumentNumber.init) else { throw Problem.notFound() }
        let receipts = platform.receipts
        let user = try call.user()
        let page = visit.home + "/document-corrections"
        guard let printed = call.form.text("lastPrinted").flatMap(DocumentNumber.init) else {
            try await call.repeating { try await receipts.sendCorrection(number, of: visit.id, by: user) }
            return .redirect(page + "?sent=1")
        }
        try await call.repeating {
            try await receipts.finishCorrection(number, lastPrinted: printed, of: visit.id, by: user)
        }
        return .redirect(page)
    }
}
