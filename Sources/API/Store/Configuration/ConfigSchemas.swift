import APIRequestHandling
package import APISharedServices
import HTTPTypes
import Hummingbird
import KVStore

/// The bodies of `/v1/config`.
package enum ConfigSchemas {
    private static let value = ResponseSchema<SettingValue>(.any) { $0.json.write(into: &$1) }

    static let setting = ResponseSchema<SettingStatus>(
        "Setting",
        [
            .text("name") { $0.setting.name },
            .member("value", value, "The value in effect on the node that responds.") { $0.value },
            .member("default", value) { $0.setting.encodedDefault },
            .choice(
                "source",
                SettingStatus.Source.allCases.map(\.rawValue),
                "Where the value comes from. `node` means the options or file of the node that responds."
            ) { $0.source.rawValue },
            .integer("version", "The version that last changed the setting, or 0.") { Int64($0.version) },
            .text("summary") { $0.setting.summary },
            .text("rule", "What a valid value is.") { $0.setting.rule },
            .text("comment", .orAbsent, "Why it was changed.") { $0.comment },
            .time("changedAt", .orAbsent) { $0.changedAt },
            .id("changedBy", .orAbsent, "The administrator who changed it.") { $0.changedBy },
        ]
    )

    /// A setting with its entity tag.
    static let tagged = Reply<SettingStatus>([
        ResponseDescription(status: 200, about: "The resource.", schema: setting.schema, headers: [.eTag]),
        ResponseDescription(status: 304, about: "Not modified.", headers: [.eTag]),
    ]) { status, context in
        var headers = Caching.personal.headers
        headers[.eTag] = Versions.tag(status.tag)
        // The tag does not cover a node's own value, which differs between nodes and changes with a restart.
        let isCovered = status.source == .cluster || status.setting.name == Setting.effects.name
        if context.request.isRead, isCovered, Conditions.clientHas(KeyVersion(status.tag), context.request.headers) {
            return Response(status: .notModified, headers: headers)
        }
        return .json(setting.text(status), headers: headers)
    }

    static let change = ResponseSchema<ConfigurationChange>(
        "SettingChange",
        [
            .integer("version") { Int64($0.version) },
            .text("name", .orNull, "null: a rollback that found nothing to restore.") { $0.name },
            .member("value", value, .orNull, "null: the stored value was removed.") { $0.value },
            .member("previous", value, .orNull, "null: there was no stored value.") { $0.previous },
            .integer("rollbackTo", .orAbsent, "The version that was restored.") { $0.rollbackTo.map { Int64($0) } },
            .text("comment", .orAbsent) { $0.comment },
            .time("changedAt") { $0.changedAt },
            .id("changedBy", .orAbsent, "Absent once that administrator's account is erased.") { $0.changedBy },
        ]
    )

    static let rollback = ResponseSchema<ConfigurationEdit>(
        "ConfigurationRollback",
        [
            .integer("version", "The new version.") { Int64($0.version) },
            .integer("rollbackTo") { Int64($0.rollbackTo ?? 0) },
            .time("changedAt") { $0.changedAt },
            .member("changes", .list(of: change)) { $0.changes },
        ]
    )

    package static func answer(_ edit: ConfigurationEdit) -> RecordedResponse { rollback.recorded(edit, status: 200) }

    struct Update {
        let value: JSONInput
        let comment: String?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                value: body.required("value", AnyValueRule(), "It must keep the setting's `rule`."),
                comment: body.optional("comment", .text(1...200), "The reason for the change.")
            )
        }
    }

    struct Rollback {
        let version: Int
        let comment: String?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                version: Int(body.required("version", IntegerRule(range: 0...Int64(Int32.max), unit: ""))),
                comment: body.optional("comment", .text(1...200), "The reason for the change.")
            )
        }
    }

    /// The rule for a value depends on the setting in the path.
    private struct AnyValueRule: Rule {
        var schema: Schema { .any }
        var example: JSONInput { .string("run") }

        func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> JSONInput? { input }
    }
}
