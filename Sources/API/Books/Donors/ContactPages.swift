import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Adds contacts (the donors whom staff have entered), and corrects the details of any donor.
struct ContactPages: SimplePageGroup {
    private static let path = "/organizations/{organization}/contacts"

    let platform: Platform
    private var contacts: DonorContacts { platform.donorContacts }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path + "/new", for: .users, performing: [.createContact], show: showNew, send: create),
            PageRoute(
                Self.path + "/{contact}",
                for: .users,
                performing: [.patch("/v1/organizations/{id}/donors/{donor}")],
                show: show,
                send: change
            ),
        ]
    }

    private struct View {
        /// Nil for a new contact.
        var link: String?
        /// Whether the donor is a user or a guest, and not a contact.
        var isUser = false
    }

    @Sendable private func showNew(_ call: PageCall) async throws -> PageReply {
        _ = try await DonorsVisit(call, platform)
        return .page("contact-form", View(), title: "Add a contact")
    }

    @Sendable private func create(_ call: PageCall) async throws -> PageReply {
        let organization: OrganizationID = try call.id("organization")
        let details = try call.read { $0.contactDetails() }
        let key = try call.formKey(for: .createContact.with(organization))
        return try await call.confirming("We are adding the contact") {
            let response = try await call.runIdempotent {
                try await contacts.create(details, in: organization, by: call.user(), once: key) {
                    OfflineGiftSchemas.created($0, in: organization)
                }
            }
            return .redirect("/organizations/\(organization)/donors/\(try response.made(DonorID.self))")
        }
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let id = try call.id("contact", as: DonorID.self).rawValue
        let donor = try await platform.donorLists.donor(id, of: visit.organization, for: visit.user).whole
        let view = View(
            link: "\(visit.root)/donors/\(donor.id)",
            isUser: donor.kind != .contact
        )
        let form = call.form.editing { $0.suggest(donor.details) }
        return .page("contact-form", view, title: "Edit a donor", form: form)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let id: DonorID = try call.id("contact")
        let organization: OrganizationID = try call.id("organization")
        let stored: PageCall.StoredFields = { form in
            form.suggest(
                try await platform.donorLists.donor(id.rawValue, of: organization, for: call.user()).whole.details
            )
        }
        return try await call.confirming("We are saving the contact") {
            try await call.savingChanges(to: stored) { call in
                let details = try call.read { $0.contactDetails() }
                try await call.repeating {
                    try await platform.donorDirectory.correct(id, of: organization, by: call.user()) { known in
                        let consent = known.consent
                        known = details
                        known.consent = consent
                        known.allowsContact = details.allowsContact
                    }
                }
            }
            return .redirect("/organizations/\(organization)/donors/\(id)")
        }
    }
}

/// The fields of the partial `contact-fields`.
extension Form {
    mutating func contactDetails() -> ContactDetails {
        var details = ContactDetails(
            name: required("name", "Name", OfflineGiftSchemas.name),
            email: optional("email", "Email address", OfflineGiftSchemas.email),
            address: optional("address", "Postal address", OfflineGiftSchemas.address),
            allowsContact: isTicked("allowsContact")
        )
        details.firstName = optional("firstName", "First name", OfflineGiftSchemas.name)
        details.lastName = optional("lastName", "Last name", OfflineGiftSchemas.name)
        details.isCompany = isTicked("company")
        details.language = optional("language", "Language", .choice(Language.self))
        return details
    }

    mutating func suggest(_ details: ContactDetails) {
        suggest(details.name, for: "name")
        suggest(details.firstName, for: "firstName")
        suggest(details.lastName, for: "lastName")
        suggest(details.isCompany ? "yes" : nil, for: "company")
        suggest(details.language?.name, for: "language")
        suggest(details.email, for: "email")
        suggest(details.address, for: "address")
        suggest(details.allowsContact ? "yes" : nil, for: "allowsContact")
    }
}
