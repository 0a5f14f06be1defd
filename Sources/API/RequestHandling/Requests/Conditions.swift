package import HTTPTypes
import Hummingbird
package import KVStore

/// The conditional requests (RFC 9110, section 13) that the store supports. A write can require a specific version
/// (`If-Match: "17"`) or an absent key (`If-None-Match: *`).
package enum Conditions {
    /// Returns the precondition of a write.
    package static func ofWrite(_ headers: HTTPFields) throws(Problem) -> WriteCondition {
        switch (headers[.ifMatch], headers[.ifNoneMatch]) {
        case (nil, nil): return .none
        case (nil, "*"): return .isAbsent
        case (nil, .some): throw .invalid(parameter: "If-None-Match", "must be * on a write")
        case (let tag?, nil):
            guard EntityTag.isWellFormed(tag) else {
                throw .invalid(parameter: "If-Match", "must be a single entity tag, as returned in ETag")
            }
            // Foreign and weak tags match no version (strong comparison).
            guard let tag = EntityTag(tag) else { throw .preconditionFailed(nil) }
            return .hasVersion(tag.version)
        case (.some, .some):
            throw .invalid(parameter: "If-Match", "must not be given together with If-None-Match")
        }
    }

    /// Returns whether `If-None-Match` matches this version.
    package static func clientHas(_ version: KeyVersion, _ headers: HTTPFields) -> Bool {
        headers[.ifNoneMatch] != nil && clientHas(tag: EntityTag(version).text, headers)
    }

    /// Returns whether `If-None-Match` matches an arbitrary entity tag.
    package static func clientHas(tag current: String, _ headers: HTTPFields) -> Bool {
        guard let tags = headers[.ifNoneMatch] else { return false }
        if tags == "*" { return true }
        return tags.split(separator: ",").contains { tag in
            let tag = tag.drop { $0 == " " }.prefix { $0 != " " }
            return tag == current || tag == "W/" + current
        }
    }
}
