import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The owners' form for an organization's country profile, signatory, signature, legal text and bank details.
struct ReceiptSettingsPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organizations/{organization}/receipt-settings",
                for: .users,
                performing: [
                    .put("/v1/organizations/{id}/receipt-settings"), .put("/v1/organizations/{id}/receipt-signature"),
                    .delete("/v1/organizations/{id}/receipt-signature"),
                ],
                show: show,
                send: save
            )
            .acceptingUpload(bytesLimit: PictureConverter.bytesLimit)
        ]
    }

    private static let order: [ReceiptSettings.Field] = [
        .signatory, .placeOfIssue, .purpose, .category, .taxOffice, .exemptionNotice, .exemptionDate, .legalText,
        .bankDetails, .invoiceNote,
    ]

    private static let kindLabel = "Kind of exemption notice"

    private struct Country: Sendable {
        let code: String
        let text: String
        let isChosen: Bool
    }

    private struct Input: Sendable {
        let label: String
        let hint: String
        let limit: Int
        let isLong: Bool
        let isDate: Bool
        let field: FormField

        init(_ setting: ReceiptSettings.Field, _ form: Form) {
            let countries = CountryProfile.allCases.filter { $0.requiredFields.contains(setting) }.map(\.title)
            label = setting.label
            hint = setting.hint + (countries.isEmpty ? "" : " Required in \(countries.joined(separator: ", ")).")
            limit = setting.maxCharacters
            isLong = setting.isLong
            isDate = setting == .exemptionDate
            let error = form.faults.first { $0.name == setting.name }?.detail
            field = FormField(name: setting.name, value: form.text(setting.name) ?? "", error: error)
        }
    }

    private struct View: Sendable {
        let countries: [Country]
        let exemptionKinds: [KeyedOption]
        let inputs: [Input]
        let isSaved: Bool
        let hasSignature: Bool
        let warning: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .owner, platform)
        guard let identity = visit.identity else { throw Problem.notFound() }
        let settings = try await platform.receipts.settings(of: visit.id, for: call.user())
        let form = call.form.editing { Self.suggest(settings, in: &$0) }
        let view = View(
            countries: CountryProfile.allCases.map {
                Country(code: $0.name, text: $0.title, isChosen: $0.name == form.text("country"))
            },
            exemptionKinds: ReceiptSettings.ExemptionKind.allCases.map {
                KeyedOption($0.name, $0.title, chosen: form.text("exemptionKind"))
            },
            inputs: Self.order.map { Input($0, form) },
            isSaved: call.query["saved"] != nil,
            hasSignature: settings.signature != nil,
            warning: settings.warning(for: identity, at: platform.services.now)
        )
        return .page("receipt-settings", view, title: "Receipts and invoices: " + visit.name, form: form)
    }

    private static func suggest(_ settings: ReceiptSettings, in form: inout Form) {
        form.suggest(settings.country?.name, for: "country")
        form.describe("country", label: "Country", text: settings.country?.title)
        form.suggest(settings.exemptionKind?.name, for: "exemptionKind")
        form.describe("exemptionKind", label: Self.kindLabel, text: settings.exemptionKind?.title)
        for field in ReceiptSettings.Field.allCases {
            form.suggest(settings.values[field], for: field.name)
            form.describe(field.name, label: field.label)
        }
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let visit = try await OrganizationVisit(call, as: .owner, platform)
        let stored: PageCall.StoredFields = { form in
            Self.suggest(try await platform.receipts.settings(of: visit.id, for: call.user()), in: &form)
        }
        return try await call.savingChanges(to: stored) { try await save($0, of: visit) }
    }

    private func save(_ call: PageCall, of visit: OrganizationVisit) async throws -> PageReply {
        let settings = try call.read { form in
            var settings = ReceiptSettings(country: form.optional("country", "Country", .choice(CountryProfile.self)))
            for field in ReceiptSettings.Field.allCases {
                settings.values[field] =
                    field == .exemptionDate
                    ? form.optional(field.name, field.label, .date)?.description
                    : form.optional(field.name, field.label, field.rule)
            }
            settings.exemptionKind =
                form.optional("exemptionKind", Self.kindLabel, .choice(ReceiptSettings.ExemptionKind.self))
            // Only invoices need the note, and an organization that sends invoices has bank details.
            if settings.lacksInvoiceNote, settings.values[.bankDetails] != nil {
                form.refuse("invoiceNote", "Invoice note", "In this country, an invoice must say why it has no VAT.")
            }
            return settings
        }
        let signature = try await call.convertedLogo("signature", "Signature")
        // Bank details that need a recent login are saved last, because the form may be sent again after that login,
        // without its file.
        var unguarded = settings
        let old = try await platform.receipts.settings(of: visit.id, for: call.user())
        unguarded.values[.bankDetails] = old.values[.bankDetails]
        try await store(unguarded, of: visit.id, call)
        if signature != nil || call.form.isTicked("removeSignature") {
            try await call.repeating {
                try await platform.receipts.setSignature(signature, of: visit.id, by: call.user())
            }
        }
        do {
            if unguarded.values != settings.values {
                var current = try await platform.receipts.settings(of: visit.id, for: call.user())
                current.values[.bankDetails] = settings.values[.bankDetails]
                try await store(current, of: visit.id, call)
            }
        } catch let error as DomainError where error.matches(.secondFactorNeeded) || error.matches(.waitingPeriod) {
            let detail = "The settings are saved, except for the bank details. " + error.detail
            throw DomainError(error.kind, error.code, detail)
        }
        return .redirect(visit.home + "/receipt-settings?saved=1")
    }

    private func store(_ settings: ReceiptSettings, of id: OrganizationID, _ call: PageCall) async throws {
        do {
            try await call.repeating { _ = try await platform.receipts.save(settings, of: id, by: call.user()) }
        } catch let error as DomainError where error.kind == .invalid {
            var form = call.form
            for fault in error.faults {
                let field = ReceiptSettings.Field.allCases.first { "/" + $0.name == fault.pointer }
                form.refuse(field?.name ?? "country", field?.label ?? "Country", "It \(fault.detail).")
            }
            throw FormRejection(form: form)
        }
    }
}

extension ReceiptSettings.ExemptionKind {
    fileprivate var title: String {
        switch self {
        case .assessment: "Freistellungsbescheid or Anlage zum Körperschaftsteuerbescheid: five years"
        case .statutes: "Feststellung under § 60a AO: three years"
        }
    }
}
