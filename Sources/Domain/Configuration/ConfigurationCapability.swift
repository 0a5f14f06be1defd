package import DomainCore

/// Settings that administrators change while the cluster runs, and the history of those changes.
///
/// - A ``Setting`` declares a name, a default and a rule for valid values. Each ``SettingsProvider`` lists its own.
/// - ``ConfigurationStore`` changes the stored values, which are one versioned record, ``ConfigurationState``. A change
///   and its history rows are one commit.
/// - ``ConfigurationPoller`` polls that record on each node, and applies it to ``ClusterSettings``.
/// - ``ClusterSettings`` has the values in effect on one node. Services read it at each use. A stored value overrides
///   the node's options and file, which override the default.
/// - ``StartupSettings`` lists the settings that cannot be changed at run time, and ``DeletedSettings`` those that
///   no longer exist.
///
/// Nodes apply a change at different moments, so no invariant may depend on their having the same value. A rule on
/// which all nodes must agree reads a record instead, which a ``SettingHook`` writes in the commit of the change.
package enum ConfigurationCapability: SettingsProvider {
    /// Adds nothing. ``ClusterSettings`` is registered before all capabilities, because other dependencies read it.
    package static func register(in registry: inout ServiceRegistry) {}

    package static let settings: [any AnySetting] = [
        Setting.effects, Setting.logLevel, Setting.userRequestsPerSecond, Setting.signUpsPerMinute,
        Setting.tokenSeconds, Setting.declinesPerUser, Setting.declinesPerAddress,
        Setting.eventsListing, Setting.unconfirmedPerDay, Setting.firstRetrySeconds, Setting.gatewayAnswerSeconds,
        Setting.ticketHoldSeconds, Setting.ticketPaymentSeconds, Setting.ticketOfferSeconds, Setting.textsPerUser,
        Setting.unconfirmedTexts, Setting.guestsPerMinute, Setting.gatewayCallsPerSecond,
    ]

    package static func verificationRules() -> [any VerificationRule] { [ConfigurationRule()] }

    package static let requestSubjects = [
        RequestSubjectRule(
            .configuration,
            named: "configuration",
            record: ConfigurationState.self,
            at: {
                (_: ConfigurationID, _) in ConfigurationKeys.state
            }
        )
    ]
}
