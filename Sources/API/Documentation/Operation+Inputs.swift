import APIRequestHandling
import APISiteServices
import HTTPTypes

/// The path, query and header parameters of an operation.
extension Operation {
    struct Input: Sendable {
        enum Location: String, Sendable {
            case path
            case query
            case header
        }

        let location: Location
        let name: String
        let schema: Schema
        var about = ""
        var isRequired = false
    }

    var inputs: [Input] {
        pathNames.map { Input(location: .path, name: $0, schema: texts[$0] ?? .id, isRequired: true) } + queryInputs
            + headerInputs
    }

    private var queryInputs: [Input] {
        var inputs: [Input] = []
        if isPage {
            let limits = Int64(PageRequest.limits.lowerBound)...Int64(PageRequest.limits.upperBound)
            let about = "The maximum number of items. Defaults to \(PageRequest.usualLimit)."
            inputs.append(Input(location: .query, name: "limit", schema: .integer(limits), about: about))
            let cursor = "The `nextCursor` of the previous page."
            inputs.append(Input(location: .query, name: "cursor", schema: .string(), about: cursor))
        }
        if acceptsTimestamp {
            let about = "Reads as of a past time, or a timestamp that a response returned as `at`."
            let schema = Schema.anyOf([.time, .string(pattern: "^[0-9]{1,20}$", words: "timestamp")])
            inputs.append(Input(location: .query, name: "at", schema: schema, about: about))
        }
        return inputs + query.map { Input(location: .query, name: $0.name, schema: $0.schema, about: $0.about) }
    }

    private var headerInputs: [Input] {
        var inputs: [Input] = []
        func add(_ name: String, _ schema: Schema, _ about: String, isRequired: Bool = false) {
            inputs.append(Input(location: .header, name: name, schema: schema, about: about, isRequired: isRequired))
        }
        for header in headers { add(header.name, header.schema, header.about, isRequired: true) }
        if hasVersion {
            let tag = Schema.string(pattern: "^\"[^\"]*\"$", words: "entity tag")
            add("If-Match", tag, "The `ETag` of the version to change.", isRequired: true)
        }
        if responses.contains(where: { $0.status == 304 }) {
            add(
                "If-None-Match",
                .string(words: "entity tags"),
                "Versions that the client has cached. Returns 304 if one is current."
            )
        }
        if key != .none {
            let schema = Schema.string(length: 1...RequestKey.keyBytesLimit, pattern: "^[!-~]+$")
            add(
                "Idempotency-Key",
                schema,
                "Identifies the request, so that it takes effect once even if it is retried.",
                isRequired: key == .required
            )
        }
        if isFeed {
            add("Last-Event-ID", .string(), "The last event's `id`. A feed of changes resumes after it.")
        }
        return inputs
    }
}
