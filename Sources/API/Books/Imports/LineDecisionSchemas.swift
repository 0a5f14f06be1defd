import APIRequestHandling
import APISiteServices

/// The proposals for an import's lines, and the decisions about them.
enum LineDecisionSchemas {
    @Sendable static func change(_ body: inout Body) -> GiftImports.NewDecision {
        var change = GiftImports.NewDecision(
            body.required(
                "decision",
                .choice(LineDecision.Kind.self),
                "`gift`, `payment`, `recorded` or `ignored`, or `open` for a statement's line."
            ),
            target: body.optional("targetId", .id(OfflineGiftID.self), "For `payment` and `recorded`.")?.rawValue,
            donor: donorChoice(&body)
        )
        let isPromise = body.optional(
            "promise",
            .flag,
            "Tells a buyer's promise from their invoice, which has the same id."
        )
        change.targetKind = isPromise.map { $0 ? .promise : .invoice }
        return change
    }

    static func donorChoice(_ body: inout Body) -> DonorChoice? {
        let id = body.optional("donorId", .id(DonorID.self))
        let name = body.optional(
            "name",
            .text(1...ContactDetails.nameCharacters),
            "Without `donorId`: finds or creates the donor."
        )
        return id == nil && name == nil ? nil : DonorChoice(id: id, name: name)
    }

    static let ofImport: [ResponseSchema<GiftImport>.Member] = [
        .member("bank", .flag, .orAbsent, "Remembered for files with the same header row.") {
            $0.layout?.rules?.isBank
        },
        .integer("keptCount", "The gifts and payments that the undo has kept.") { Int64($0.keptCount) },
        .member("kept", .list(of: kept), "The first \(KeptMoney.maxListed).") { $0.kept },
    ]

    static let ofRow: [ResponseSchema<ImportLine>.Member] = [
        .text("reference", .orAbsent) { $0.reference },
        .member("choices", .list(of: .text), "The answers that its question accepts.") { $0.choices.map(\.name) },
        .member("proposal", .choice(ImportAnswer.allCases.map(\.name)), .orAbsent, "The likely answer.") {
            $0.proposal?.name
        },
        .member("match", item, .orAbsent, "The recorded money that `skip` means.") { $0.match },
        .member("due", item, .orAbsent, "The invoice or promise that `pay` means.") { $0.due },
        .member("donor", donor, .orAbsent, "The donor that `assign` means, or that is remembered.") {
            $0.assignedDonor
        },
    ]

    static let line = ResponseSchema<DecidedLine>(
        "ImportDecision",
        [
            .integer("line") { Int64($0.appearance.line) },
            .member("date", .date) { $0.decision.date },
            .integer("amount") { $0.decision.money.amount },
            .choice("decision", LineDecision.Kind.allCases.map(\.name)) { $0.decision.kind.name },
            .member("target", item, .orAbsent, "The gift, sale or deposit that the line is.") { $0.subject },
            .member("alternatives", .list(of: item)) { $0.alternatives },
            .flag("mayBeDuplicate", "Whether staff seem to have recorded its money again.") { $0.mayBeDuplicate },
        ]
    )

    private static let item = ResponseSchema<MoneyItem>(
        "ImportMoney",
        [
            .choice("kind", Set(MoneyReference.Kind.allCases.map(\.name)).sorted()) { $0.id.kind.name },
            .text("id") { "\($0.id.id)" },
            .text("name", .orNull) { $0.names.first },
            .text("reference", .orNull) { $0.reference },
            .integer("amount", "Received, or still due.") { $0.money.amount },
            .member("date", .date) { $0.date },
        ]
    )

    private static let donor = ResponseSchema<DonorChoice>(
        "ImportDonor",
        [
            .id("id", .orNull, "Null for a new donor.") { $0.id },
            .text("name", .orNull) { $0.name },
        ]
    )

    private static let kept = ResponseSchema<KeptMoney>(
        "ImportKeptPayment",
        [
            .text("id") { "\($0.id.id)" },
            .integer("amount") { $0.amount },
            .member("date", .date) { $0.date },
            .choice("reason", KeptMoney.Reason.allCases.map(\.name)) { $0.reason.name },
        ]
    )
}
