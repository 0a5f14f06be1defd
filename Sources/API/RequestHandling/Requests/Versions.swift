package import HTTPTypes
package import Hummingbird
package import KVStore

/// Maps the versions of domain resources to entity tags, for optimistic concurrency control.
package enum Versions {
    /// Returns the entity tag of a version.
    package static func tag(_ version: Timestamp) -> String { EntityTag(KeyVersion(UInt128(version.rawValue))).text }

    /// Returns the expected version from `If-Match`.
    ///
    /// - Throws: 428 if the header is missing, 422 if it is not an entity tag, 412 if no resource could have that tag.
    package static func required(_ headers: HTTPFields) throws(Problem) -> Timestamp {
        guard let text = headers[.ifMatch] else { throw .preconditionRequired }
        guard EntityTag.isWellFormed(text) else {
            throw .invalid(parameter: "If-Match", "must be a single entity tag, as returned in ETag")
        }
        guard let tag = EntityTag(text), let version = UInt64(exactly: tag.version.rawValue) else {
            throw .preconditionFailed(nil)
        }
        return Timestamp(version)
    }

    /// Returns a response with a versioned resource, or 304 if the client already has that version.
    package static func answer(
        _ json: JSON,
        _ version: Timestamp,
        _ request: Request,
        status: HTTPResponse.Status = .ok,
        location: String? = nil
    ) -> Response {
        var headers: HTTPFields = [.eTag: tag(version), .cacheControl: "private, no-cache"]
        headers[.location] = location
        let isRead = request.method == .get || request.method == .head
        if isRead, Conditions.clientHas(KeyVersion(UInt128(version.rawValue)), request.headers) {
            return Response(status: .notModified, headers: headers)
        }
        return .json(json, status: status, headers: headers)
    }
}
