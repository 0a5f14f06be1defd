package import APIRequestHandling
import APISiteServices
import DomainQueries
import NIOCore

package enum QuerySchemas {
    /// Fits the longest query even if each character is escaped as a surrogate pair.
    package static let bodyBytesLimit = 64 << 10

    struct Request {
        let organization: OrganizationID?
        let query: String
        let from: Instant?
        let to: Instant?
        let timeZone: String?

        static func read(_ body: inout Body) -> Self {
            Self(
                organization: body.optional("organizationId", .id(), "Default: the personal organization."),
                query: body.required("query", QueryTextRule()),
                from: body.optional("from", .time, "The value of `:from`. Default: the beginning of time."),
                to: body.optional("to", .time, "The value of `:to`. Default: the end of time."),
                timeZone: body.optional(
                    "timeZone",
                    .bytes(1...64, example: "Europe/Berlin"),
                    "The IANA time zone of the query's local times. Default: the organization's, or else UTC."
                )
            )
        }

        func scope(for user: UserID) -> QueryScope {
            QueryScope(organization: organization ?? .personal(user), from: from, to: to, timeZone: timeZone)
        }
    }

    static let result = ResponseSchema<QueryResult>(
        .object([
            .init(
                name: "at",
                schema: ResponseSchema.timestamp.schema.described("The snapshot timestamp, for use in `?at=`."),
                isRequired: true
            ),
            .init(name: "columns", schema: .list(of: column), isRequired: true),
            .init(
                name: "warnings",
                schema: Schema.list(of: warning.schema).described("Absent if there are none."),
                isRequired: false
            ),
            .init(
                name: "rows",
                schema: Schema.list(of: .list(of: .any))
                    .described("A value or null for each column. Money is in minor units, and times are in UTC."),
                isRequired: true
            ),
        ])
    ) { result, buffer in
        buffer.writeBytes(result.encoded(as: .json))
    }

    static let warning = ResponseSchema<QueryWarning>(
        "QueryWarning",
        [
            .choice("code", QueryWarning.Code.allCases.map(\.rawValue)) { $0.code.rawValue },
            .text("detail", "Why the result may not be what the query's author means.") { $0.detail },
        ]
    )

    private static let column = Schema.object([
        .init(name: "name", schema: .string(), isRequired: true),
        .init(name: "type", schema: .choice(QueryType.allCases.map(\.rawValue)), isRequired: true),
    ])
}

/// The text of a query. It accepts any string, because ``QueryPlan`` reports mistakes with their line and column.
package struct QueryTextRule: Rule {
    package init() {}

    package var schema: Schema { .string(length: 1...QueryPlan.maxCharacters) }
    package var example: JSONInput { .string("select currency, sum(amount) as given from all_gifts group by currency") }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        // For any other type, this records the usual error.
        guard case .string(let text) = input else { return input.plainText(&errors) }
        return text
    }
}
