import APIPageFramework
import APIRequestHandling
import APISiteServices

/// Asks whether a typed name is a known donor's before a gift creates another. See the partial `donor-question`.
struct DonorQuestion: Sendable {
    private static let field = "sameAs"
    private static let newDonor = "new"

    let options: [SelectOption]

    /// Returns nil if no known donor is similar, or if the gift will join one anyway.
    init?(
        about typed: ContactDetails,
        of organization: OrganizationID,
        _ call: PageCall,
        _ platform: Platform
    ) async throws {
        if call.request.isRead { return nil }
        let found = try await platform.donorDirectory.lookalikes(of: typed, in: organization, for: call.user())
        if found.isEmpty { return nil }
        let choices = zip(found, found.distinctLabels).map { ($0.id.description, $1) }
        options = (choices + [(Self.newDonor, "No, this is a new donor")]).map { value, text in
            SelectOption(value: value, text: text, isChosen: value == call.form.text(Self.field))
        }
    }

    /// Returns the known donor, or nil for a new one.
    ///
    /// - Throws: ``FormRejection`` unless the form has one of the options, which change with the typed name.
    func answer(in form: Form) throws -> DonorID? {
        guard let chosen = options.first(where: \.isChosen) else {
            // The attempt id stays, in case this repeats a submission that has succeeded.
            var rejected = form
            rejected.refuse(Self.field, "Donor", "You have a similar donor. Please say whether it is the same.")
            throw FormRejection(form: rejected)
        }
        return DonorID(chosen.value)
    }
}
