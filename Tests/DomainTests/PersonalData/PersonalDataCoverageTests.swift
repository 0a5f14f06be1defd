import Domain
import Foundation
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

    /// A declaration has to state its personal data, so this searches the sources for numbers that have none.
    @Test func everyTableIsDeclared() throws {
        let root = URL(fileURLWithPath: #filePath).appendingPathComponent("../../../../Sources/Domain").standardized
        let declared = Set(TableCatalog(Capabilities.all).declarations.map(\.table))
        var found: Set<Table> = []
        for path in try FileManager.default.subpathsOfDirectory(atPath: root.path) where path.hasSuffix(".swift") {
            let source = try String(contentsOf: root.appendingPathComponent(path), encoding: .utf8)
            for rest in source.components(separatedBy: "= Table(0x").dropFirst() {
                found.insert(Table(try #require(UInt8(rest.prefix(2), radix: 16))))
            }
            for rest in source.components(separatedBy: ".extended(").dropFirst() {
                if let number = UInt16(rest.prefix(while: \.isNumber)) { found.insert(.extended(number)) }
            }
        }
        #expect(found.subtracting(declared) == [], "these tables have no declaration")
        #expect(declared.subtracting(found) == [], "the search misses these tables")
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
