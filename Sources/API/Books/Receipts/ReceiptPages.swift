import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// An organization's register of receipts and statements, the page of one document, and the list of ticket invoices.
struct ReceiptPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    private static let path = "/organizations/{organization}/receipts"
    private static let pageSize = 50

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .users, show: showAll),
            PageRoute(Self.path + "/{number}", for: .users, performing: [.resendReceipt], show: showOne, send: resend),
            PageRoute(
                Self.path + "/{number}/replace",
                for: .users,
                performing: [.replaceReceipt],
                show: showReplacement,
                send: replace
            ),
            PageRoute("/organizations/{organization}/gifts/{gift}/receipt", for: .users, show: find),
            PageRoute("/organizations/{organization}/ticket-invoices", for: .users, show: showInvoices),
        ]
    }

    private struct Row: Sendable {
        let link: String
        let number: String
        let what: String
        let donor: String
        let issued: String
        let total: String
        let state: String
        let isValid: Bool

        init(_ receipt: Receipt) {
            number = receipt.printedNumber
            link = "/organizations/\(receipt.organization)/receipts/\(number)"
            what =
                receipt.period.map { "Statement for \($0.label)" }
                ?? (receipt.taxForm == nil ? "Receipt" : "Tax receipt")
            donor = receipt.recipient.name ?? ""
            let zone = NamedTimeZone(storedOrUTC: receipt.issuer.timeZone)
            issued = receipt.issuedAt.map { TimeText.Parts(date: zone.date(at: $0), hour: 0, minute: 0).fullDate } ?? ""
            total = receipt.lines.totals.map { MoneyText.exact($0) }.joined(separator: " + ")
            state = CountText.capital(receipt.status)
            isValid = receipt.isValid
        }
    }

    private struct ListView: Sendable {
        let rows: [Row]
        let more: String?
        let typed: String
        let hasCorrections: Bool
        let warning: String?
        let hasSettings: Bool
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let typed = call.prefilledForm(["number"]).text("number") ?? ""
        let page: Page<Receipt>
        if typed.isEmpty {
            page = try await platform.receipts.list(of: visit.id, call.page(limit: Self.pageSize), for: call.user())
        } else if let found = try await search(typed.filter { !$0.isWhitespace && $0 != "#" }, visit) {
            return .redirect(Row(found).link)
        } else {
            page = try await platform.receipts.list(
                of: visit.id,
                issuedTo: TextSearch(typed),
                call.page(limit: Self.pageSize),
                for: call.user()
            )
        }
        let settings = try await platform.receipts.settings(of: visit.id, for: call.user())
        let view = ListView(
            rows: page.items.map(Row.init),
            more: call.next(page).map { typed.isEmpty ? $0 : $0 + "&number=" + URLText.encoded(typed) },
            typed: typed,
            hasCorrections: try await platform.services.database.snapshot().hasPendingCorrections(visit.id),
            warning: visit.identity.flatMap { settings.warning(for: $0, at: platform.services.now) },
            hasSettings: visit.role == .owner && visit.identity != nil
        )
        return .page("organization-receipts", view, title: "Receipts: " + visit.name)
    }

    private func search(_ typed: String, _ visit: OrganizationVisit) async throws -> Receipt? {
        for number in ["R-" + typed, typed].compactMap(ReceiptNumber.init) {
            do {
                return try await platform.receipts.receipt(number, of: visit.id, for: visit.actor.user)
            } catch let error as DomainError where error.code == DomainError.notFound.code {
                continue
            }
        }
        return nil
    }

    /// Redirects to the latest receipt of the gift in the path, and issues the receipt if necessary.
    @Sendable private func find(_ call: PageCall) async throws -> PageReply {
        let gift: TransferID = try call.id("gift")
        let found = try await platform.receipts.receipt(
            ofGift: gift.rawValue,
            of: call.id("organization"),
            for: call.user()
        )
        return .redirect(Row(found).link)
    }

    // MARK: Invoices

    private struct InvoicesView: Sendable {
        struct Row: Sendable {
            let number: String
            let who: String
            let event: String
            let sale: String
            let issued: String
            let total: String
            let state: String
            let tone: String
        }

        let rows: [Row]
        let more: String?
        let hasCorrections: Bool
        let lacksNote: Bool
        let hasSettings: Bool
    }

    @Sendable private func showInvoices(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .manager, platform)
        let page = try await platform.receipts.invoices(of: visit.id, call.page(limit: Self.pageSize), for: call.user())
        let sales = try await platform.services.database.snapshot().reservations(
            anyHolder: page.items.map(\.reservation)
        )
        let rows = page.items.map { invoice in
            let state = state(of: invoice, due: sales.first { $0.id == invoice.reservation }?.due)
            let day = NamedTimeZone(storedOrUTC: invoice.issuer.timeZone).date(at: invoice.issuedAt)
            return InvoicesView.Row(
                number: invoice.name,
                who: invoice.billing.company ?? invoice.buyer ?? "",
                event: invoice.eventName,
                sale: "/organize/\(invoice.event)/sales/\(invoice.reservation)",
                issued: TimeText.Parts(date: day, hour: 0, minute: 0).fullDate,
                total: MoneyText.exact(invoice.total),
                state: state.text,
                tone: state.tone
            )
        }
        let view = InvoicesView(
            rows: rows,
            more: call.next(page),
            hasCorrections: try await platform.services.database.snapshot().hasPendingCorrections(visit.id),
            lacksNote: try await platform.receipts.lacksInvoiceNote(visit.id),
            hasSettings: visit.role == .owner && visit.identity != nil
        )
        return .page("ticket-invoices", view, title: "Ticket invoices: " + visit.name)
    }

    private func state(of invoice: SaleInvoice, due: Money?) -> (text: String, tone: String) {
        guard invoice.cancelledAt == nil, let due else { return (CountText.capital(invoice.status), "") }
        if due.amount <= 0 { return ("Paid", "good") }
        let isLate = invoice.payBy.map { $0 < platform.services.now } == true
        return isLate ? ("\(MoneyText.exact(due)) overdue", "bad") : ("\(MoneyText.exact(due)) due", "wait")
    }

    // MARK: One document

    private struct View: Sendable {
        let row: Row
        /// The document's position in the organization's series. An export can continue after this position.
        let serial: String?
        let postalAddress: String?
        let replaces: [String]
        let replacedBy: String?
        /// The delivery address, if the document can be mailed.
        let email: String?
        /// Whether the gift was imported, and may already have a tax receipt from another system.
        let isImported: Bool
        let wasSent: Bool
    }

    private func receipt(_ call: PageCall) async throws -> Receipt {
        guard let number = ReceiptNumber(call.part("number")) else { throw Problem.notFound() }
        return try await platform.receipts.receipt(number, of: call.id("organization"), for: call.user())
    }

    private func view(of receipt: Receipt, _ call: PageCall) async throws -> View {
        _ = try await OrganizationVisit(call, as: .manager, platform)
        let serial: String? = if case .serial(let position)? = receipt.number { "\(position)" } else { nil }
        return View(
            row: Row(receipt),
            serial: serial,
            postalAddress: receipt.recipient.address?.replacing("\n", with: ", "),
            replaces: receipt.replaces.map(\.description),
            replacedBy: receipt.replacedBy?.description,
            email: platform.notifications.hasMail ? try await platform.receipts.deliveryAddress(of: receipt) : nil,
            isImported: receipt.mayBeCertifiedElsewhere,
            wasSent: call.query["sent"] != nil
        )
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let view = try await view(of: receipt(call), call)
        return .page("organization-receipt", view, title: "\(view.row.what) \(view.row.number)")
    }

    @Sendable private func resend(_ call: PageCall) async throws -> PageReply {
        let found = try await receipt(call)
        let id = found.organization
        let number = found.issuedNumber
        let key = try call.key(for: .resendReceipt.with(id, number), choosing: .null)
        _ = try await call.runIdempotent {
            try await platform.receipts.resend(
                number,
                of: id,
                by: call.user(),
                once: key,
                answer: ReceiptSchemas.answer
            )
        }
        return .redirect(Row(found).link + "?sent=1")
    }

    @Sendable private func showReplacement(_ call: PageCall) async throws -> PageReply {
        let found = try await receipt(call)
        guard found.isValid else { return .redirect(Row(found).link) }
        var form = call.form
        if call.request.isRead {
            let present = ReceiptRecipient(try await platform.receipts.donor(of: found))
            form.suggest(present.name ?? found.recipient.name, for: "name")
            form.suggest(present.address ?? found.recipient.address, for: "address")
            form.suggest(present.isCompany ? "yes" : nil, for: "company")
        }
        let view = try await view(of: found, call)
        return .page("replace-receipt", view, title: "Replace \(view.row.number)", form: form)
    }

    @Sendable private func replace(_ call: PageCall) async throws -> PageReply {
        let found = try await receipt(call)
        let id = found.organization
        let number = found.issuedNumber
        let user = try call.user()
        let recipient = try call.read { form in
            ReceiptRecipient(
                name: form.required("name", "Name", ReceiptSchemas.name),
                address: form.optional("address", "Postal address", ReceiptSchemas.address),
                isCompany: form.isTicked("company")
            )
        }
        let correction = Receipts.Correction(recipient, certifiesImport: call.form.isTicked("certifyImported"))
        let choice = [recipient.name, recipient.address].map { JSONInput.string($0 ?? "") }
        let key = try call.key(
            for: .replaceReceipt.with(id, number),
            choosing: .array(choice + [.bool(recipient.isCompany), .bool(correction.certifiesImport)])
        )
        _ = try await call.runIdempotent {
            try await platform.receipts
                .replace(number, of: id, with: correction, by: user, once: key, answer: ReceiptSchemas.answer)
        }
        return .redirect("/organizations/\(id)/receipts/\(try await receipt(call).replacedBy ?? number)")
    }
}
