import Domain
import Testing

/// Fails for a new capability or table until it says what happens to a user's data.
@Suite struct PersonalDataCoverageTests {
    private static let providers = Capabilities.all.compactMap { $0 as? any PersonalDataProvider.Type }
    private static let parts = providers.flatMap { $0.personalData } + CorePersonalData.parts

    @Test func everyCapabilityProvidesItsPart() {
        // Queries store nothing.
        for capability in Capabilities.all where capability != QueriesCapability.self {
            let parts = (capability as? any PersonalDataProvider.Type)?.personalData ?? []
            #expect(parts.contains { if case .section = $0 { true } else { false } }, "\(capability) exports nothing")
        }
    }

    @Test func tablesThatAreDeclaredAsDeletedHaveAnErasureStep() {
        let deleted = Self.parts.compactMap {
            if case .delete(let prefix) = $0 { prefix(UserID(1)).table } else { nil }
        }
        let promised = TableCatalog(Capabilities.all).declarations.filter { $0.personalData == .deleted }
        #expect(promised.filter { !deleted.contains($0.table) }.map(\.name) == [])
    }

    @Test func sectionsHaveDistinctNames() {
        let names = Self.parts.compactMap { if case .section(let section) = $0 { section.name } else { nil } }
        #expect(Set(names).count == names.count)
    }
}
