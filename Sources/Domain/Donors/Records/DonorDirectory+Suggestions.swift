package import DomainCore
import KVStore

/// Finds the known donors that staff may mean in a form. Neither method reads gifts.
extension DonorDirectory {
    private static let maxSuggestions = 10

    /// Returns some donors whose details match the text typed so far.
    package func suggestions(
        matching search: TextSearch,
        of organization: OrganizationID,
        for user: UserID
    ) async throws -> [Donor] {
        let reader = DonorReader(of: organization, in: try await context.snapshot(for: user, of: organization))
        var found = try await reader.donors(withCommonName: search, limit: Self.maxSuggestions)
        if found == nil { found = try await reader.search(search, PageRequest(limit: Self.maxSuggestions)) }
        return found?.items.filter { $0.name != nil } ?? []
    }

    /// Returns the donors that a gift with these details may duplicate, or none if the gift would join a known donor.
    package func lookalikes(
        of details: ContactDetails,
        in organization: OrganizationID,
        for user: UserID
    ) async throws -> [Donor] {
        let finder = DonorFinder(of: organization, in: try await context.snapshot(for: user, of: organization))
        let similar = try await finder.donors(like: [details])[0].filter { $0.name != nil }
        let same = similar.flatMap(\.records).filter { $0.details.identity == details.identity }
        let isKnown = details.email == nil ? finder.reader.contact(at: details, among: same) != nil : !same.isEmpty
        return isKnown ? [] : Array(similar.prefix(Self.maxSuggestions))
    }
}
