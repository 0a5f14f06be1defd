import DomainCore
import KVStore

extension Table {
    static let rebuiltCharges = Table.extended(27)
}

/// Links a charge to the payment that was created for it afterwards. That payment's id may differ from the id in the
/// charge's metadata.
struct RebuiltCharge: Record {
    static let table = TableDeclaration(
        .rebuiltCharges,
        "rebuilt-charges",
        key: "intent",
        value: .record(RebuiltCharge.self),
        personalData: .none,
        references: { PaymentKeys.payer(of: try $0.record(RebuiltCharge.self).payment) }
    )

    let payment: PaymentID
    /// Set if an administrator has turned the charge into an anonymous gift to an event.
    var assignment: Assignment?
    var unknownFields = UnknownFields()

    struct Assignment {
        let event: EventID
        let admin: UserID
    }

    init(_ payment: PaymentID, _ assignment: Assignment? = nil) {
        self.payment = payment
        self.assignment = assignment
    }

    static func key(_ intent: String) -> DomainKey {
        DomainKey(.rebuiltCharges, in: Bucket(of: intent)).appending(intent)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        payment = try reader.id(1)
        guard let event = try reader.id(ifPresent: 2, as: EventID.self) else { return }
        assignment = Assignment(event: event, admin: try reader.id(3))
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, payment)
        writer.id(2, assignment?.event)
        writer.id(3, assignment?.admin)
    }
}

extension RecordView {
    func rebuiltCharge(_ intent: String) async throws(TransactionError) -> RebuiltCharge? {
        try await record(RebuiltCharge.self, at: RebuiltCharge.key(intent))?.record
    }

    func unmatchedIntent(_ intent: String) async throws(TransactionError) -> UnmatchedIntent? {
        try await record(UnmatchedIntent.self, at: PaymentKeys.unmatched(intent))?.record
    }
}

extension Payments {
    /// Returns the payment `id`, which the intent's metadata names. If that payment is missing, is declined or has
    /// another intent, a payment that was rebuilt for the intent takes its place.
    func find(_ id: PaymentID, chargedBy intent: String?) async throws -> Payment? {
        let named = try await find(id)
        guard let intent else { return named }
        if let named, named.status != .declined, named.intent ?? intent == intent { return named }
        guard let rebuilt = try await services.database.snapshot().rebuiltCharge(intent) else { return named }
        return try await find(rebuilt.payment)
    }
}
