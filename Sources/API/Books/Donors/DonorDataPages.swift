import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Exports and erases what an organization has stored about one donor.
struct DonorDataPages: SimplePageGroup {
    private static let path = "/organizations/{organization}/donors/{donor}"

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(Self.path + "/export.json", for: .users) { call in
                .other(try await platform.exportDonor(call.id("donor"), of: call.id("organization"), for: call.user()))
            },
            PageRoute(
                Self.path + "/erase",
                for: .users,
                performing: [.delete("/v1/organizations/{id}/donors/{donor}")],
                show: showErasure,
                send: erase
            ),
        ]
    }

    private struct ErasureView {
        let link: String
        let records: [DonorCard]
        /// The ids of `records`. The form sends them back, so that nobody is erased who was not named.
        let shown: String
        let others: [DonorCard]
        let endingGifts: [String]
        let isRedirected: Bool
        let hasAccount: Bool
        let isGuest: Bool
        let hasGivenOnline: Bool
    }

    @Sendable private func showErasure(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let preview = try await platform.donorData.previewErasure(
            call.id("donor"),
            of: visit.organization,
            for: visit.user
        )
        let records = preview.donor.records
        let view = ErasureView(
            link: "\(visit.root)/donors/\(preview.donor.id)",
            records: records.map { DonorCard($0.id, $0.details, visit) },
            shown: records.map(\.id.description).joined(separator: " "),
            others: preview.others.map { DonorCard($0.id, $0.details, visit) },
            endingGifts: preview.endingGifts.map { "\(MoneyText.short($0.money)) \($0.interval.name)" },
            isRedirected: preview.isRedirected,
            hasAccount: records.contains { $0.kind == .user },
            isGuest: records.contains { $0.kind == .guest },
            hasGivenOnline: records.contains { $0.kind != .contact }
        )
        return .page("erase-donor", view, title: "Erase this donor?")
    }

    @Sendable private func erase(_ call: PageCall) async throws -> PageReply {
        let id: DonorID = try call.id("donor")
        let organization: OrganizationID = try call.id("organization")
        try call.read { form in
            if !form.isTicked("sure") {
                form.refuse("sure", "Confirmation", "Tick the box to confirm that this cannot be undone.")
            }
        }
        let shown = call.form.text("shown").map { Set($0.split(separator: " ").compactMap { DonorID(String($0)) }) }
        return try await call.confirming("We are erasing the donor") {
            try await call.repeating {
                try await platform.donorData.erase(id, of: organization, shown: shown, by: call.user())
            }
            return .redirect("/organizations/\(organization)/donors?deleted")
        }
    }
}
