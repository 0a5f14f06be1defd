import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Merges and separates donors, and moves their gifts.
struct DonorRecordPages: SimplePageGroup {
    private static let path = "/organizations/{organization}"
    private static let pageSize = 25

    let platform: Platform
    private var directory: DonorDirectory { platform.donorDirectory }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path + "/duplicate-donors", for: .users, show: showDuplicates),
            PageRoute(
                Self.path + "/donors/{donor}/merge",
                for: .users,
                performing: [
                    .post("/v1/organizations/{id}/donors/{donor}/merge"),
                    .post("/v1/organizations/{id}/donors/{donor}/separate"),
                ],
                show: showMerging,
                send: merge
            ),
            PageRoute(
                Self.path + "/gifts/{gift}/move",
                for: .users,
                performing: [.post("/v1/organizations/{id}/gifts/{gift}/move")],
                show: showMoving,
                send: move
            ),
        ]
    }

    /// Runs `body`, and redirects to the donor's page, which reports `outcome`.
    private func change(
        _ call: PageCall,
        _ donor: DonorID,
        _ outcome: DonorProfileView.Outcome,
        _ body: (OrganizationID, UserID) async throws -> Void
    ) async throws -> PageReply {
        let organization: OrganizationID = try call.id("organization")
        return try await call.confirming("We are saving the change") {
            try await call.repeating { try await body(organization, call.user()) }
            return .redirect("/organizations/\(organization)/donors/\(donor)?done=\(outcome)")
        }
    }

    /// The results of a search for another donor, for the partial `donor-choice`. `verb` labels each result's button.
    private struct Choice {
        let verb: String
        var found: [DonorCard] = []
        var isEmpty = false
        var hasMore = false
    }

    private func choice(
        _ verb: String,
        _ call: PageCall,
        _ visit: DonorsVisit,
        except id: DonorID?
    ) async throws -> Choice {
        let search = TextSearch(call.query["q"] ?? "")
        if search.isEmpty { return Choice(verb: verb) }
        func read(_ page: PageRequest) async throws -> Page<DonorSummary> {
            try await platform.donorLists.donors(of: visit.organization, matching: search, page, for: visit.user)
        }
        var page = try await read(PageRequest(limit: Self.pageSize))
        var rows = page.items
        // The first page may have only the donors with exactly that name.
        if page.next != nil, rows.count < Self.pageSize {
            page = try await read(PageRequest(limit: Self.pageSize - rows.count, after: page.next))
            rows += page.items
        }
        let found = rows.map(\.whole).filter { $0.id != id }.map { DonorCard($0.id, $0.details, visit) }
        return Choice(verb: verb, found: found, isEmpty: found.isEmpty, hasMore: page.next != nil)
    }

    // MARK: Merging

    private struct DuplicatesView {
        struct Pair {
            let one: DonorCard
            let other: DonorCard
        }

        let pairs: [Pair]
        let more: String?
    }

    @Sendable private func showDuplicates(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let page = try await directory.duplicates(
            of: visit.organization,
            call.page(limit: Self.pageSize),
            for: visit.user
        )
        let pairs = page.items.map {
            DuplicatesView.Pair(one: DonorCard($0.donor.id, $0.donor.details, visit), other: DonorCard($0, visit))
        }
        let view = DuplicatesView(pairs: pairs, more: call.next(page))
        return .page("duplicate-donors", view, title: "Possible duplicates")
    }

    private struct MergeView {
        let kept: DonorCard
        let record: DonorProfileView
        let choice: Choice
    }

    @Sendable private func showMerging(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let profile = try await directory.profile(call.id("donor"), of: visit.organization, for: visit.user)
        let donor = profile.summary.whole
        let view = MergeView(
            kept: DonorCard(donor.id, donor.details, visit),
            record: DonorProfileView(profile, visit),
            choice: try await choice("Merge", call, visit, except: donor.id)
        )
        return .page("merge-donors", view, title: "Merge donors", form: call.prefilledForm(["q"]))
    }

    @Sendable private func merge(_ call: PageCall) async throws -> PageReply {
        let id: DonorID = try call.id("donor")
        if let other = call.form.text("separate").flatMap({ DonorID($0) }) {
            return try await change(call, id, .separated) {
                try await directory.separate(other, from: id, of: $0, by: $1)
            }
        }
        let other = try call.read { $0.required("donorId", "Donor", .id(DonorID.self)) }
        return try await change(call, id, .merged) { try await directory.merge(other, into: id, of: $0, by: $1) }
    }

    // MARK: Gifts

    private struct MoveView {
        let amount: String
        let who: String?
        let choice: Choice
    }

    @Sendable private func showMoving(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let id = try call.id("gift", as: TransferID.self).rawValue
        let gift = try await directory.gift(id, of: visit.organization, for: visit.user)
        let view = MoveView(
            amount: MoneyText.short(gift.money),
            who: gift.donor?.name,
            choice: try await choice("Move it here", call, visit, except: gift.donor?.id)
        )
        return .page("move-gift", view, title: "Move a gift", form: call.prefilledForm(["q"]))
    }

    @Sendable private func move(_ call: PageCall) async throws -> PageReply {
        let gift = try call.id("gift", as: TransferID.self).rawValue
        let donor = try call.read { $0.required("donorId", "Donor", .id(DonorID.self)) }
        return try await change(call, donor, .moved) { try await directory.move(gift, to: donor, of: $0, by: $1) }
    }
}
