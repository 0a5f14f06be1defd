import APIPageFramework
import APIRequestHandling
import APISiteServices

struct DonorRecordRoutes: SimpleRouteGroup {
    static let title = "Donor records"
    static let about = """
        An organization has a record for each account, each name given with a guest's address, and each contact. \
        Records with the same name and e-mail address are merged automatically, unless both have an account or staff \
        have separated them. Managers and owners can merge other records. A merged record's id keeps working, and \
        stands for the whole donor. These operations are idempotent. Except for stopping a recurring gift, they \
        change only what the organization sees and sends.
        """
    static let problems = [donorErased, mergeLimit]

    private static let donorErased = ProblemKind("donor-erased", 409, "The donor is erased.")
    private static let mergeLimit = ProblemKind("merge-limit", 409, "A donor has too many records.")
    private static let path = "/v1/organizations/{id}"

    let platform: Platform
    private var directory: DonorDirectory { platform.donorDirectory }

    var routes: [Route] { details + merging }

    private var details: [Route] {
        [
            Route(
                .get(Self.path + "/donors/{donor}/profile"),
                "Returns a donor's details, records, possible duplicates and recurring gifts.",
                for: .users(foreign: 404),
                reply: .value(DonorSchemas.donorProfile)
            ) { call in try await profile(call) }.allowingKeys(.readGifts),
            Route(
                .patch(Self.path + "/donors/{donor}"),
                "Corrects a donor. `email` is the address for the organization's mail; null restores a user's own.",
                for: .users(foreign: 404),
                body: OfflineGiftSchemas.contactChanges.readChanges,
                reply: .value(DonorSchemas.donorProfile),
                problems: [Self.donorErased, OfflineGiftRoutes.contactExists]
            ) { call in
                try await directory.correct(call.id("donor"), of: call.id("id"), by: call.user(), call.body.apply)
                return try await profile(call)
            },
            Route(
                .delete(Self.path + "/donors/{donor}/recurring-gifts/{gift}"),
                "Stops the organization's share of a donor's recurring gift, and notifies the donor.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await directory.stop(call.id("gift"), from: call.id("donor"), of: call.id("id"), by: call.user())
            },
        ]
    }

    private var merging: [Route] {
        [
            Route(
                .get(Self.path + "/duplicate-donors"),
                "Lists pairs of donors with the same e-mail address, name or postal address, or with similar names.",
                for: .users(foreign: 404),
                reply: .page(DonorSchemas.duplicate)
            ) { call in try await directory.duplicates(of: call.id("id"), call.page, for: call.user()) },
            Route(
                .post(Self.path + "/donors/{donor}/merge"),
                "Merges `donorId` into this donor, who keeps their name and addresses.",
                for: .users(foreign: 404),
                body: Self.donorID,
                reply: .value(DonorSchemas.donorProfile),
                problems: [Self.donorErased, Self.mergeLimit]
            ) { call in
                try await directory.merge(call.body, into: call.id("donor"), of: call.id("id"), by: call.user())
                return try await profile(call)
            },
            Route(
                .post(Self.path + "/donors/{donor}/separate"),
                "Says that `donorId` is somebody else: undoes its merge, and no longer suggests it.",
                for: .users(foreign: 404),
                body: Self.donorID,
                reply: .value(DonorSchemas.donorProfile),
                problems: [Self.donorErased]
            ) { call in
                try await directory.separate(call.body, from: call.id("donor"), of: call.id("id"), by: call.user())
                return try await profile(call)
            },
            Route(
                .post(Self.path + "/gifts/{gift}/move"),
                "Assigns an offline gift, or an online gift that is not anonymous, to the donor `donorId`.",
                for: .users(foreign: 404),
                body: Self.donorID,
                reply: .nothing,
                problems: [Self.donorErased]
            ) { call in
                let gift = try call.id("gift", as: TransferID.self).rawValue
                try await directory.move(gift, to: call.body, of: call.id("id"), by: call.user())
            },
        ]
    }

    @Sendable private static func donorID(_ body: inout Body) -> DonorID { body.required("donorId", .id(DonorID.self)) }

    private func profile<Input>(_ call: Call<Input>) async throws -> DonorProfile {
        try await directory.profile(call.id("donor"), of: call.id("id"), for: call.user())
    }
}

private enum DonorSchemas {
    private static let record = ResponseSchema<DonorRecord>(
        "DonorRecord",
        [
            .id("id") { $0.id },
            .choice("kind", ListedDonor.Kind.allCases.map(\.rawValue)) { $0.kind.rawValue },
            .text("name") { $0.details.name },
            .text("email", .orAbsent) { $0.details.email },
            .text("address", .orAbsent) { $0.details.address },
        ]
    )

    private static let traits = ResponseSchema.choice(DonorTrait.allCases.map { "\($0)" })

    static let duplicate = ResponseSchema<DonorDuplicate>(
        "DonorDuplicate",
        [
            .member("donor", record) { $0.donor.records[0] },
            .member("other", record) { $0.other.records[0] },
            .member("same", .list(of: traits), "Empty if the names are only similar.") { $0.traits.map { "\($0)" } },
        ]
    )

    /// A donor's profile has no anonymous gifts, so their ids may be shown.
    private static let series = ResponseSchema<ListedRecurringGift>(
        "DonorRecurringGift",
        [
            .id("id") { $0.gift.record.id },
            .integer("amount", "The organization's share.") { $0.gift.money.amount },
            .currency("currency") { $0.gift.money.currency },
            .choice("interval", GiftInterval.allCases.map(\.name)) { $0.gift.record.interval.name },
            .choice("status", RecurringGift.Status.allCases.map(\.name)) { $0.gift.record.status.name },
        ]
    )

    static let donorProfile = ResponseSchema<DonorProfile>("DonorProfile", details + related)

    private static let details: [ResponseSchema<DonorProfile>.Member] = [
        .member("donor", DonorListRoutes.listedDonor) { $0.summary.donor },
        .text("firstName", .orAbsent) { $0.summary.whole.details.firstName },
        .text("lastName", .orAbsent) { $0.summary.whole.details.lastName },
        .flag("company") { $0.summary.whole.details.isCompany },
        .text("language", .orAbsent, "The one that staff have recorded.") { $0.summary.whole.details.language?.name },
        .time("consentAt", .orAbsent, "The last change of consent, other than unsubscribing.") {
            $0.summary.whole.consentAt
        },
        .flag("emailCorrected") { $0.summary.whole.isEmailCorrected },
        .flag("bounced") { $0.isBounced },
    ]

    private static let related: [ResponseSchema<DonorProfile>.Member] = [
        .member("records", .list(of: record), "Their own, and those merged into it.") { $0.summary.whole.records },
        .member("duplicates", .list(of: duplicate)) { $0.duplicates },
        .member("recurringGifts", .list(of: series), "Those that have not ended.") { $0.recurringGifts },
    ]
}
