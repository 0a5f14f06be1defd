import DomainCore

/// Identifies an import. The gifts and donor records that an import creates or changes store its id.
package struct GiftImportID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}
