internal import Domain
internal import PDF

extension DocumentIssuer {
    init(_ identity: OrganizationIdentity) {
        let contact = [identity.profile.contactEmail].compactMap(\.self)
        self.init(name: identity.legalName, lines: identity.lines.dropFirst() + contact)
    }
}
