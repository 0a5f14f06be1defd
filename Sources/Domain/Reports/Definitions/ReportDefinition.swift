package import DomainCore
import DomainQueries

/// A query that an organization has saved under a name.
package struct ReportDefinition: Record, Hashable {
    package let id: ReportDefinitionID
    package let organization: OrganizationID
    package internal(set) var name: String
    /// The text as it was saved, perhaps by an earlier release.
    var storedQuery: String
    /// 1 at first, and one more after each update. Reports name the version that they ran.
    package internal(set) var version: UInt64 = 1
    package let createdAt: Instant
    package internal(set) var updatedAt: Instant
    package var unknownFields = UnknownFields()

    package static let nameCharacters = 1...200

    /// The query as users see it.
    package var query: String { QueryPlan.migrated(storedQuery) }

    init(_ id: ReportDefinitionID, of organization: OrganizationID, name: String, query: String, at now: Instant) {
        self.id = id
        self.organization = organization
        self.name = name
        storedQuery = query
        createdAt = now
        updatedAt = now
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        name = try reader.text(3)
        storedQuery = try reader.text(4)
        version = try reader.number(5)
        createdAt = try reader.instant(6)
        updatedAt = try reader.instant(7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.text(3, name)
        writer.text(4, storedQuery)
        writer.number(5, version)
        writer.instant(6, createdAt)
        writer.instant(7, updatedAt)
    }
}
