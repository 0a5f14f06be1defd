package import DomainCore
package import DomainDonors
import KVStore

/// The donor that staff have named for a line: an existing one, or the name of a new one.
package struct DonorChoice: Record, Hashable {
    package let id: DonorID?
    package let name: String?
    package var unknownFields = UnknownFields()

    package init(id: DonorID?, name: String? = nil) {
        self.id = id
        self.name = name
    }

    /// Validates the choice, and replaces the name or email address of an existing donor with that donor's id.
    ///
    /// - Parameter pointer: The request's object that has `donorId` and `name`.
    func resolved(under pointer: String, of organization: OrganizationID, _ snapshot: Snapshot) async throws -> Self {
        let finder = DonorFinder(of: organization, in: snapshot)
        if let id {
            try await finder.reader.load([id])
            // An erased user and an operator account have no name.
            if finder.reader.donor(id)?.name != nil { return Self(id: id) }
            throw DomainError.invalid(pointer + "/donorId", "unknown-donor", "must be a donor of the organization")
        }
        let text = (name ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " ")
        var errors = ValidationErrorCollector()
        errors.check(pointer + "/name", text, characters: 1...ContactDetails.nameCharacters)
        try errors.finish()
        let email = text.contains("@") ? text : nil
        let found = try await finder.donors(like: [ContactDetails(name: text, email: email)])[0]
            .filter { email != nil || $0.name?.foldedWords == text.foldedWords }
        if found.count == 1 { return Self(id: found[0].id) }
        guard found.isEmpty, email == nil else {
            let count = found.isEmpty ? "" : ": \(found.count) donors have it"
            let rule = "must be a new name, or the name or email address of one donor" + count
            throw DomainError.invalid(pointer + "/name", "unknown-donor", rule)
        }
        return Self(id: nil, name: text)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(ifPresent: 1)
        name = try reader.text(ifPresent: 2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, name)
    }
}
