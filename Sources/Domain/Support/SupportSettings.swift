package import DomainConfiguration
import DomainCore

/// The working minutes within which a case should be answered and closed, by priority.
package struct SupportTargets: Hashable, Sendable {
    package struct Target: Hashable, Sendable {
        package let answerMinutes: Int
        package let closeMinutes: Int
    }

    /// In the order of the priorities.
    private let targets: [Target]

    static let minutes = 1...1_000_000

    package static let standard = SupportTargets(
        targets: [(60, 480), (240, 960), (480, 2_400), (960, 4_800)].map { Target(answerMinutes: $0, closeMinutes: $1) }
    )

    package subscript(priority: SupportCase.Priority) -> Target { targets[Int(priority.rawValue) - 1] }
}

extension SupportTargets {
    /// Decodes the setting. Omitted priorities keep their defaults.
    package init?(_ value: SettingValue) {
        let defaults = Self.standard.encoded
        guard let names = value.names, names.allSatisfy({ defaults[$0] != nil }) else { return nil }
        var targets: [Target] = []
        for priority in SupportCase.Priority.allCases {
            guard let pair = (value[priority.name] ?? defaults[priority.name])?.list, pair.count == 2,
                let answer = pair[0].integer, let close = pair[1].integer,
                Self.minutes.contains(answer), Self.minutes.contains(close)
            else { return nil }
            targets.append(Target(answerMinutes: answer, closeMinutes: close))
        }
        self.init(targets: targets)
    }

    package var encoded: SettingValue {
        .object(
            SupportCase.Priority.allCases.map {
                .init($0.name, [.integer(self[$0].answerMinutes), .integer(self[$0].closeMinutes)])
            }
        )
    }
}

extension Setting where Value == SupportTargets {
    package static let supportTargets = Setting(
        "support.targets",
        default: .standard,
        rule: "must give urgent, high, normal and low two numbers of minutes from 1 to 1000000 each, "
            + #"such as {"urgent": [60, 480]}"#,
        summary: "Working minutes until a support case's first answer and until it is closed, by priority.",
        decode: { SupportTargets($0) },
        encode: { $0.encoded }
    )
}

extension Setting where Value == SupportHours {
    package static let supportHours = Setting(
        "support.hours",
        default: .standard,
        rule: #"must be like {"timeZone": "Europe/Berlin", "days": "MO-FR", "from": "09:00", "to": "17:00"}, "#
            + "with from before to, and to at most 24:00",
        summary: "The working hours within which the targets of support cases count.",
        decode: { SupportHours($0) },
        encode: { $0.encoded }
    )
}

/// Neither setting can be turned off: 0 days means at once.
extension Setting where Value == Int {
    package static let supportPendingDays = Setting(
        "support.pendingDays",
        default: 14,
        in: 0...3_650,
        summary: "Days after which a support case that waits for its requester is closed."
    )

    package static let supportArchiveDays = Setting(
        "support.archiveDays",
        default: 30,
        in: 0...3_650,
        summary: "Days after which a closed support case is archived and can no longer be reopened."
    )
}
