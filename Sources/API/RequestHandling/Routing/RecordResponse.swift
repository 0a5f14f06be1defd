package import DomainCore
package import KVStore

/// A record in a response. `version` is nil in a recorded response, which is built before the commit has a timestamp.
package struct RecordResponse<Model: Record>: Sendable {
    package let record: Model
    package let version: Timestamp?

    package init(_ record: Model, at version: Timestamp? = nil) {
        self.record = record
        self.version = version
    }
}

extension ResponseSchema {
    /// Adapts this schema to a record read from the store.
    package func found<Model: Record>() -> ResponseSchema<Stored<Model>> where Value == RecordResponse<Model> {
        of { RecordResponse($0.record, at: $0.version) }
    }
}
