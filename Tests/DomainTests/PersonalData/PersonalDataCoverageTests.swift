import Domain
import TestAssertions
import Testing

/// Fails for a new capability or table until it says what happens to a user's data.
@Suite struct PersonalDataCoverageTests {
    private static let parts = Capabilities.complete.flatMap { $0.personalData } + CorePersonalData.parts

    @Test func everyCapabilityExportsSomething() {
        // Queries store nothing. Imports hold an organization's files, and Donors exports the gifts that they bring.
        for capability in Capabilities.complete
        where capability != QueriesCapability.self && capability != ImportsCapability.self {
            let parts = capability.personalData
            expect(parts.contains { if case .section = $0 { true } else { false } }, "\(capability) exports nothing")
        }
    }

    @Test func tablesThatAreDeclaredAsDeletedHaveAnErasureStep() {
        let deleted = Self.parts.compactMap {
            if case .delete(let prefix) = $0 { prefix(UserID(1)).table } else { nil }
        }
        let declaredDeleted = TableCatalog(Capabilities.all).declarations.filter { $0.personalData == .deleted }
        expectEqual(declaredDeleted.filter { !deleted.contains($0.table) }.map(\.name), [])
    }

    @Test func sectionsHaveDistinctNames() {
        let names = Self.parts.compactMap { if case .section(let section) = $0 { section.name } else { nil } }
        expectEqual(Set(names).count, names.count)
    }
}
