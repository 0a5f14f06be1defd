import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// The user's overview page and account settings.
struct AccountPages: PlatformPageGroup {
    private static let maxRows = 6

    private let platform: Platform
    private let users: UserAccounts
    private let sessions: Sessions
    private let browsers: PageSessions

    init?(_ services: PageServices, _ platform: Platform) {
        guard let users = services.users else { return nil }
        self.platform = platform
        self.users = users
        sessions = services.api.sessions
        browsers = services.sessions
    }

    var routes: [PageRoute] {
        [
            PageRoute("/me", for: .users, show: showOverview),
            PageRoute(
                "/me/settings",
                for: .users,
                performing: [.patch("/v1/users/me"), .patch("/v1/users/me/notification-settings")],
                show: showSettings,
                send: changeSettings
            ),
            PageRoute(
                "/me/password",
                for: .users,
                performing: [.put("/v1/users/me/password")],
                show: showPassword,
                send: changePassword
            ),
            PageRoute(sendingTo: "/me/sessions/{session}", endSession),
        ]
    }

    // MARK: Overview

    private struct Overview {
        let name: String
        let gifts: [GiftRow]
        let hasMoreGifts: Bool
        let balances: [BalanceRow]
        let entries: [EntryRow]
    }

    @Sendable private func showOverview(_ call: PageCall) async throws -> PageReply {
        guard call.visitor.caller?.session != nil else {
            // Operator accounts are defined in a file and have no wallet or gifts.
            return ResultView(
                .off,
                tr("You are signed in as an operator"),
                tr("This account runs the cluster. It has no gifts, no wallet and no settings."),
                [.init("/console", tr("Go to the cluster"))]
            ).page()
        }
        let user = try call.user()
        async let donations = platform.donations.history(of: user, PageRequest(limit: Self.maxRows))
        async let movements = platform.wallets.entries(of: user, PageRequest(limit: Self.maxRows))
        async let balances = platform.wallets.balances(of: user)
        async let account = users.accounts.user(user)
        let gifts = try await platform.guests.keeping(donations, openTo: user)
        let view = Overview(
            name: try await account.record.profile.name,
            gifts: try await GiftRow.rows(gifts, platform),
            hasMoreGifts: gifts.next != nil,
            balances: try await balances.map { BalanceRow($0) },
            entries: try await EntryRow.rows(movements, platform)
        )
        return .page("me", view, title: tr("Your page"))
    }

    // MARK: Settings

    /// The configurable notification topics and their labels.
    private static let topics: [(topic: Topic, text: String)] = [
        (.events, trKey("Changes to events you are attending")), (.offers, trKey("Tickets from a waitlist")),
        (.meetings, trKey("Meetings")), (.cases, trKey("Support cases")), (.reports, trKey("Reports")),
        (.orders, trKey("Offers and orders for helpers")),
        (.receipts, trKey("Receipts and tickets")), (.account, trKey("Your account")),
    ]

    private static let channels: [(channel: Channel, text: String)] = [
        (.inbox, trKey("On this site")), (.email, trKey("Email")), (.sms, trKey("Text message")),
        (.push, trKey("Notification")),
    ]

    /// Returns the channels that the page offers for a topic.
    private static func channels(of topic: Topic) -> [(channel: Channel, text: String)] {
        channels.filter { !topic.isAlwaysMailed || $0.channel == .sms || $0.channel == .push }
    }

    private struct SettingsView {
        struct TopicRow {
            let name: String
            let text: String
            let channels: [ChannelBox]
        }

        struct ChannelBox {
            let field: String
            let text: String
            let isTicked: Bool
        }

        struct LanguageChoice {
            let code: String
            let text: String
            let isChosen: Bool
        }

        struct SessionRow {
            let address: String
            let used: String
            let isThis: Bool
        }

        let isBounced: Bool
        let languages: [LanguageChoice]
        let topics: [TopicRow]
        let sessions: [SessionRow]
        let wasSaved: Bool
        let security: SecurityView
        let push: PushView?
        let recovery: RecoveryView?
    }

    @Sendable private func showSettings(_ call: PageCall) async throws -> PageReply {
        let (user, session) = try call.session()
        async let found = users.accounts.user(user)
        async let preferences = platform.notifications.inbox.preferences(of: user)
        async let sessions = users.accounts.sessions(of: user)
        let account = try await found
        let profile = account.record.profile
        let chosen = try await preferences
        let isSent = !call.request.isRead
        var form = call.form
        form.suggest(profile.name, for: "name")
        form.suggest(profile.email, for: "email")
        form.suggest(profile.location ?? "", for: "location")
        form.suggest(profile.dateOfBirth?.description, for: "dateOfBirth")
        form.suggest(chosen.chosen.phone ?? "", for: "phone")
        form.put(Self.version(account.version.rawValue, chosen.version.rawValue, form, isSent), for: "version")
        let now = platform.services.now
        let view = SettingsView(
            isBounced: chosen.isBounced,
            languages: Language.allCases.map { language in
                let isChosen = isSent ? form.text("language") == language.rawValue : language == chosen.chosen.language
                return .init(code: language.rawValue, text: language.endonym, isChosen: isChosen)
            },
            topics: Self.topics.map { Self.row($0.topic, $0.text, chosen.chosen, isSent ? form : nil) },
            sessions: try await sessions.map { other in
                let day = TimeText.parts(other.usedAt)
                return .init(
                    address: "/me/sessions/\(other.id)",
                    used: day.day(now: TimeText.parts(now)),
                    isThis: other.id == session
                )
            },
            wasSaved: call.query["saved"] != nil,
            security: try await SecurityView(account.record, chosen, call, users.accounts, platform),
            push: try await PushView(call, browsers, platform),
            recovery: try await RecoveryView(call, users.accounts)
        )
        return .page("settings", view, title: tr("Your settings"), form: form)
    }

    /// Returns a topic's channel checkboxes, from the redisplayed form if there is one, else from the stored
    /// preferences.
    private static func row(
        _ topic: Topic,
        _ text: String,
        _ chosen: NoticePreferences,
        _ form: Form?
    ) -> SettingsView.TopicRow {
        let known = chosen.channels(of: topic)
        let boxes = channels(of: topic).map { channel, text in
            let field = "\(topic.name)-\(channel.name)"
            return SettingsView.ChannelBox(
                field: field,
                text: tr(key: text),
                isTicked: form?.isTicked(field) ?? known.contains(channel)
            )
        }
        return SettingsView.TopicRow(name: topic.name, text: tr(key: text), channels: boxes)
    }

    /// Returns the profile and preferences versions that the form is based on. A redisplayed form keeps its versions,
    /// unless it was rejected with a form-level message, as it is when they are stale.
    private static func version(_ profile: UInt64, _ preferences: UInt64, _ form: Form, _ isSent: Bool) -> String {
        if isSent, form.notice == nil, let known = form.text("version") { return known }
        return "\(profile).\(preferences)"
    }

    private struct Settings {
        let name: String
        let email: String
        let location: String?
        let dateOfBirth: CalendarDate?
        let phone: PhoneNumber?
        let language: Language

        private static func dateOfBirth(_ form: inout Form, now: Instant) -> CalendarDate? {
            guard let date = form.optional("dateOfBirth", tr("Date of birth"), .date) else { return nil }
            if date.year < 1900 || date > now.utcDay {
                form.refuse("dateOfBirth", tr("Date of birth"), tr("Please enter a date from 1900 to today."))
            }
            return date
        }

        static func read(_ form: inout Form, storedEmail: String, now: Instant) -> Self {
            Self(
                name: form.required("name", tr("Your name"), .text(1...200, bytes: UserSchemas.textBytes)),
                email: form.required("email", tr("Email"), .email(replacing: storedEmail)),
                location: form.optional("location", tr("Where you live"), .text(1...200, bytes: UserSchemas.textBytes)),
                dateOfBirth: dateOfBirth(&form, now: now),
                phone: form.optional("phone", tr("Phone"), .phone),
                language: form.required("language", tr("Language"), .choice(Language.self))
            )
        }
    }

    @Sendable private func changeSettings(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        // Validate the profile now: the profile update would reject it only after the preferences have been saved.
        let storedEmail = try await users.accounts.user(user).record.profile.email
        let settings = try call.read { Settings.read(&$0, storedEmail: storedEmail, now: platform.services.now) }
        let versions = (call.form.text("version") ?? "").split(separator: ".").compactMap { UInt64($0) }
        guard versions.count == 2 else { throw Problem.preconditionFailed(nil) }
        var verified: Accounts.LoginCandidate?
        if FoldedAddress(settings.email) != FoldedAddress(storedEmail), call.form.text("current") != nil {
            verified = try await call.withPassword("current", tr("Current password")) { password in
                try await sessions.verifyPassword(password, of: user, address: call.address)
            }
        }
        if FoldedAddress(settings.email) != FoldedAddress(storedEmail) {
            // Ask for a new login before saving anything. Saved preferences would make the form stale when it is
            // resubmitted after the login.
            try await platform.services.requireLogin(for: .addressChanged(withPassword: verified != nil))
        }
        let inbox = platform.notifications.inbox
        var change = PreferencesChange()
        change.language = settings.language
        change.phone = .some(settings.phone?.number)
        let known = try await inbox.preferences(of: user)
        for (topic, _) in Self.topics {
            // Preserve the channels that the page does not offer.
            let offered = Self.channels(of: topic).map(\.channel)
            let others = known.chosen.channels(of: topic).subtracting(offered)
            let ticked = offered.filter { call.form.isTicked("\(topic.name)-\($0.name)") }
            change.topics[topic] = others.union(ticked)
        }
        // Update the preferences first, because a profile update would also change their version.
        _ = try await inbox.change(change, of: user, ifVersion: Timestamp(versions[1]))
        _ = try await users.accounts.update(user, ifVersion: Timestamp(versions[0]), verified: verified) { profile in
            profile.name = settings.name
            profile.email = settings.email
            profile.location = settings.location
            // Only an empty field removes the date, and a missing one does not.
            if !call.form.names(like: "dateOfBirth").isEmpty { profile.dateOfBirth = settings.dateOfBirth }
        }
        return .redirect("/me/settings?saved")
    }

    // MARK: Password and sessions

    @Sendable private func showPassword(_ call: PageCall) async throws -> PageReply {
        _ = try call.session()
        return .page("password", title: tr("Change your password"))
    }

    private struct PasswordChange {
        let old: String
        let new: String

        @Sendable static func read(_ form: inout Form) -> Self {
            Self(
                old: form.required("current", tr("Current password"), .password(PasswordRule.anyBytes)),
                new: form.required("new", tr("New password"), .uncommonPassword)
            )
        }
    }

    @Sendable private func changePassword(_ call: PageCall) async throws -> PageReply {
        let (user, session) = try call.session()
        let change = try call.read(PasswordChange.read)
        try await sessions.refuseSiteName(asPassword: change.new, at: "/new")
        do {
            try await sessions.changePassword(
                of: user,
                in: session,
                from: change.old,
                to: change.new,
                address: call.address
            )
        } catch let problem as Problem where problem.matches(.wrongPassword) {
            var form = call.form
            form.refuse("current", tr("Current password"), tr("This is not your current password."))
            throw FormRejection(form: form, status: 403)
        }
        return ResultView(
            .lit,
            tr("Your password has been changed"),
            tr("You stay signed in here. All other sessions have ended."),
            [.init("/me/settings", tr("Back to your settings"))]
        ).page()
    }

    @Sendable private func endSession(_ call: PageCall) async throws -> PageReply {
        let (user, own) = try call.session()
        let session: SessionID = try call.id("session")
        if session == own { try await browsers.endPush(of: user, call.request) }
        try await sessions.close(session, of: user)
        return .redirect(session == own ? "/" : "/me/settings#sessions")
    }
}
