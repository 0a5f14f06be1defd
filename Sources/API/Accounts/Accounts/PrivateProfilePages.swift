import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird

/// A user's postal address and life events. The events are numbered rows, followed by a blank one.
struct PrivateProfilePages: PlatformPageGroup {
    private static let path = "/me/private-profile"
    private static let line = TextRule.text(PrivateProfile.lineCharacters)
    private static let rows = 1...PrivateProfile.lifeEventCount.upperBound

    private let profiles: PrivateProfiles

    init(_ services: PageServices, _ platform: Platform) {
        profiles = PrivateProfiles(platform.services)
    }

    var routes: [PageRoute] {
        [PageRoute(Self.path, for: .users, performing: [.put("/v1/users/me/private-profile")], show: show, send: save)]
    }

    private struct View: Sendable {
        struct Row: Sendable {
            let occasion: LabelledField
            let date: LabelledField
        }

        let wasSaved: Bool
        let events: [Row]
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let profile = try await profiles.profile(of: call.actor())
        var form = call.form
        if call.request.isRead {
            for part in profile.postalAddress?.parts ?? [] { form.suggest(part.text, for: part.name) }
            for (row, event) in zip(Self.rows, profile.lifeEvents) {
                form.suggest(event.title, for: "title\(row)")
                form.suggest(event.date.description, for: "date\(row)")
            }
        }
        let events = Self.rows.prefix(profile.lifeEvents.count + 1).map { row in
            View.Row(
                occasion: LabelledField("title\(row)", tr("Occasion"), in: form),
                date: LabelledField("date\(row)", tr("Date"), in: form)
            )
        }
        let view = View(wasSaved: call.query["saved"] != nil, events: events)
        return .page("private-profile", view, title: tr("Address and life events"), form: form)
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let profile = try call.read(Self.read)
        try await call.repeating { _ = try await profiles.replace(with: profile, by: actor) }
        return .redirect(Self.path + "?saved=1")
    }

    private static func read(_ form: inout Form) -> PrivateProfile {
        var address: PrivateProfile.Address?
        if ["street", "postalCode", "city", "region", "country"].contains(where: { form.text($0) != nil }) {
            address = PrivateProfile.Address(
                street: form.required("street", tr("Street and number"), PastedTextRule(PrivateProfile.lineCharacters)),
                postalCode: form.optional("postalCode", tr("Postal code"), line),
                city: form.required("city", tr("Town or city"), line),
                region: form.optional("region", tr("State or region"), line),
                country: form.optional("country", tr("Country"), line)
            )
        }
        let events = rows.compactMap { row in
            form.optional("title\(row)", tr("Occasion"), line).map {
                PrivateProfile.LifeEvent(title: $0, date: form.required("date\(row)", tr("Date"), .date))
            }
        }
        return PrivateProfile(postalAddress: address, lifeEvents: events)
    }
}
