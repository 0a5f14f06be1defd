import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The pages on which managers list, record, correct, cancel and void Gift Aid declarations.
struct DeclarationPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(GiftAidVisit.path + "/declarations", for: .users) { try await showList($0, of: nil) },
            PageRoute(
                GiftAidVisit.path + "/donors/{donor}",
                for: .users,
                performing: [.recordDeclaration],
                show: showDonor,
                send: record
            ),
            PageRoute(
                GiftAidVisit.path + "/declarations/{declaration}",
                for: .users,
                performing: [
                    .put("/v1/organizations/{id}/gift-aid/declarations/{declaration}/details"),
                    .post("/v1/organizations/{id}/gift-aid/declarations/{declaration}/cancel"),
                    .post("/v1/organizations/{id}/gift-aid/declarations/{declaration}/void"),
                ],
                show: showOne,
                send: amend
            ),
        ]
    }

    // MARK: Lists

    private struct ListView: Sendable {
        /// The name of the donor for whom the page can record a declaration. Nil for a company and in the full list.
        let person: String?
        let rows: [DeclarationView]
        let more: String?
        let liability = GiftAidWording.liability
    }

    @Sendable private func showDonor(_ call: PageCall) async throws -> PageReply {
        try await showList(call, of: call.id("donor", as: DonorID.self))
    }

    private func showList(_ call: PageCall, of id: DonorID?) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let page = try await visit.giftAid.declarations(of: id, call.page(limit: GiftAidVisit.pageSize))
        var form: Form = call.form
        var person: String? = nil
        if let id {
            guard let donor = try await visit.giftAid.donor(id) else { throw Problem.notFound() }
            person = donor.details.isCompany ? nil : donor.name
            if let name = donor.details.firstName { form.suggest(name, for: "firstName") }
            if let name = donor.details.lastName { form.suggest(name, for: "lastName") }
        }
        let today = visit.day(at: platform.services.now)
        let rows = page.items.map { DeclarationView($0, today: today) }
        let view = ListView(person: person, rows: rows, more: call.next(page))
        return .page("gift-aid-declarations", view, title: "Gift Aid declarations", form: form)
    }

    @Sendable private func record(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let donor: DonorID = try call.id("donor")
        guard try await visit.giftAid.donor(donor) != nil else { throw Problem.notFound() }
        let draft = try call.read { form in
            var draft = GiftAidDeclaration.Draft(
                donor: donor,
                details: GiftAidFields.readDonor(from: &form),
                madeOn: form.required("madeOn", "Declared on", .date),
                from: form.required("from", "Covers gifts from", .date)
            )
            draft.to = form.optional("to", "Until", .date)
            draft.isOral = form.isTicked("oral")
            draft.confirmedOn = form.optional("confirmedOn", "Confirmation sent on", .date)
            draft.reference = form.optional(
                "reference",
                "Reference",
                .text(GiftAidDeclaration.Draft.referenceCharacters)
            )
            return draft
        }
        let key = try call.formKey(for: .recordDeclaration.with(visit.giftAid.organization))
        let response = try await call.runIdempotent {
            try await visit.giftAid.record(draft, once: key, answer: GiftAidSchemas.declared)
        }
        return .redirect("\(visit.root)/declarations/\(try response.made(GiftAidDeclarationID.self))")
    }

    // MARK: One declaration

    private struct Entry: Sendable {
        let day: String
        let text: String
    }

    private struct View: Sendable {
        let declaration: DeclarationView
        let reference: String?
        let isVerified: Bool
        let isVoid: Bool
        let history: [Entry]
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let found = try await visit.giftAid.declaration(call.id("declaration"))
        let today = visit.day(at: platform.services.now)
        var form = call.form.editing { Self.suggest(found, in: &$0) }
        form.suggest(today.description, for: "from")
        let view = View(
            declaration: DeclarationView(found, today: today),
            reference: found.reference,
            isVerified: found.isVerified,
            isVoid: found.status == .void,
            history: Self.history(of: found, visit)
        )
        return .page("gift-aid-declaration", view, title: "Declaration of " + found.details.name, form: form)
    }

    private static func suggest(_ declaration: GiftAidDeclaration, in form: inout Form) {
        for (name, value) in declaration.details.parts { form.suggest(value, for: name) }
    }

    private static func history(of found: GiftAidDeclaration, _ visit: GiftAidVisit) -> [Entry] {
        func words(_ details: TaxDetails) -> String { "\(details.name), \(details.addressLine)" }
        let made = "\(CountText.capital(found.method.name)) declaration by \(words(found.declaredDetails))"
        var entries = [Entry(day: found.madeOn.bookDay, text: made)]
        if let day = found.confirmedOn { entries.append(Entry(day: day.bookDay, text: "Confirmed in writing")) }
        for change in found.history {
            let what = change.details.map { " to " + words($0) } ?? change.from.map { " from " + $0.bookDay } ?? ""
            let text = "\(CountText.capital(change.kind.name)) by \(change.isByDonor ? "the donor" : "staff")\(what)"
            entries.append(Entry(day: visit.day(at: change.at).bookDay, text: text))
        }
        return entries
    }

    @Sendable private func amend(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let id: GiftAidDeclarationID = try call.id("declaration")
        switch call.form.text("do") {
        case "cancel":
            let day = try call.read { $0.required("from", "No Gift Aid from", .date) }
            try await call.repeating { _ = try await visit.giftAid.cancel(id, from: day) }
        case "void":
            try await call.repeating { _ = try await visit.giftAid.void(id) }
        default:
            let stored: PageCall.StoredFields = { Self.suggest(try await visit.giftAid.declaration(id), in: &$0) }
            try await call.savingChanges(to: stored) { call in
                let details = try call.read(GiftAidFields.readDonor)
                try await call.repeating { _ = try await visit.giftAid.correct(id, to: details) }
            }
        }
        return .redirect("\(visit.root)/declarations/\(id)")
    }
}
