internal import DomainAccounts
package import DomainCore
internal import DomainDonors

/// Imports of gifts from spreadsheets, and the reconciliation of bank statements.
package enum ImportsCapability: Capability {
    package static func register(in registry: inout ServiceRegistry) {
        let imports = GiftImports(context: registry[DonorDirectory.self].context)
        registry.add(imports, jobHandlers: imports.handlers)
    }

    package static let requestSubjects = [RequestSubject.Kind.giftImport, .changedImport].map {
        RequestSubjectRule(deletable: $0, at: ImportKeys.giftImport)
    }
}

extension RequestSubject.Kind {
    static let giftImport = RequestSubject.Kind(187)
    static let changedImport = RequestSubject.Kind(188, isPreexisting: true)
}

extension ActivityAction {
    static let giftsImported = ActivityAction("gifts-imported", "imported gifts")
    static let importUndone = ActivityAction("import-undone", "undid an import")
}
