package import DomainAccounts
package import DomainCore
package import DomainNotifications

/// What an organization knows about a donor.
package struct ContactDetails: Hashable, Sendable {
    package static let nameCharacters = 200
    package static let addressCharacters = 500

    package var name: String
    package var email: String?
    /// The postal address, in lines.
    package var address: String?
    /// Nil unless it was stated. A whole name cannot be split reliably.
    package var firstName: String?
    package var lastName: String?
    package var isCompany = false
    /// Whether the donor wants messages from the organization, or nil if they have not said.
    package var consent: Bool?
    /// The language of the donor's receipts and statements, if staff or an import have recorded one.
    package var language: Language?

    /// Setting this to false withdraws an existing consent. Without a consent it states nothing, like an empty
    /// checkbox.
    package var allowsContact: Bool {
        get { consent == true }
        set { if newValue != allowsContact { consent = newValue } }
    }

    package init(name: String, email: String? = nil, address: String? = nil, allowsContact: Bool = false) {
        self.name = name
        self.email = email
        self.address = address
        self.allowsContact = allowsContact
    }

    /// The normalized email address and name. The address alone does not identify a donor, because a couple may share
    /// it.
    package var identity: String { "\(email.map { FoldedAddress($0).text } ?? "")\n\(name.foldedWords)" }

    /// The words of the postal address, sorted because sources order the parts of an address differently.
    var addressWords: [Substring]? { address?.foldedWords.split(separator: " ").sorted() }

    package var personName: PersonName {
        guard let firstName, let lastName, !isCompany else { return PersonName(name) }
        return PersonName(first: firstName, last: lastName)
    }

    package func identity(_ secrets: any SecretMaker) -> DonorDigest { secrets.donorDigest(of: Array(identity.utf8)) }

    func validate(under pointer: String, _ errors: inout ValidationErrorCollector) {
        for (member, text) in [("/name", name), ("/firstName", firstName), ("/lastName", lastName)] {
            if let text { errors.check(pointer + member, text, characters: 1...Self.nameCharacters) }
        }
        if let rule = email.flatMap(Profile.violatedRule(ofNewAddress:)) {
            errors.add(pointer + "/email", "no-address", rule)
        }
        if let address {
            errors.check(pointer + "/address", address, characters: 1...Self.addressCharacters, lines: true)
        }
    }

    @inline(never) func validate() throws {
        var errors = ValidationErrorCollector()
        validate(under: "", &errors)
        try errors.finish()
    }
}

extension String {
    /// The form in which names and postal addresses are compared.
    package var foldedWords: String {
        let words = searchWords
        return words.isEmpty ? self : words.joined(separator: " ")
    }

    /// FNV-1a. The hash is stored, so this function must never change.
    var donorHash: UInt64 { utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 } }
}
