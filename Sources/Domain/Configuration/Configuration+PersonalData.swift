package import DomainCore
import KVStore

/// Administrators make few changes, so both export and erasure scan the whole history.
extension ConfigurationCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("configurationChanges", changes),
        .step("configuration-history", anonymizeHistory),
        .step("configuration-effects", anonymizeEffects),
    ]

    @Sendable private static func changes(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let page = try await context.snapshot.records(
            ConfigurationChange.self,
            under: ConfigurationKeys.history,
            context.page
        )
        let rows = page.items.map(\.record).filter { $0.changedBy == context.user }.map { change -> ExportValue in
            [
                "version": .integer(Int64(change.version)), "name": .init(change.name),
                "value": change.value.map(exported) ?? .null, "comment": .init(change.comment),
                "changedAt": .init(change.changedAt),
            ]
        }
        return (rows, page.next)
    }

    private static func exported(_ value: SettingValue) -> ExportValue {
        switch value {
        case .boolean(let flag): .flag(flag)
        case .integer(let number): .integer(Int64(number))
        case .text(let text): .text(text)
        case .list(let values): .list(values.map(exported))
        case .object(let members): .object(members.map { ($0.name, exported($0.value)) })
        }
    }

    @Sendable private static func anonymizeHistory(_ context: inout ErasureContext) async throws -> [UInt8]? {
        try await context.visit(under: ConfigurationKeys.history, after: context.cursor) { item, context in
            let stored = try Stored<ConfigurationChange>(item.entry, at: item.key)
            var change = stored.record
            guard change.changedBy == context.user else { return }
            change.changedBy = nil
            change.comment = nil
            context.replace(stored, with: change)
        }
    }

    @Sendable private static func anonymizeEffects(_ context: inout ErasureContext) async throws -> [UInt8]? {
        guard let stored = try await context.snapshot.record(Effects.Setting.self, at: Effects.key),
            stored.record.changedBy == context.user
        else { return nil }
        var setting = stored.record
        setting.changedBy = nil
        setting.comment = nil
        context.replace(Effects.key, version: stored.version, with: setting)
        return nil
    }
}
