import DomainAccounts
package import DomainCore
import KVStore

/// Confirms users' phone numbers with a code sent by text message. A number is confirmed for one user at a time. An
/// unconfirmed number gets notifications too, but within lower daily limits. A number that a recovery of the account has
/// ended must be confirmed again.
package struct AccountPhones: Sendable {
    package static let noPhone = DomainError(
        .conflict,
        "no-phone",
        "The account has no phone number, or this site sends no text messages."
    )

    private let accounts: Accounts
    @Boxed private var settings: NotificationSettings
    /// Whether a text message provider is configured.
    package let isAvailable: Bool

    init(_ services: Services, _ settings: NotificationSettings, secrets: any SecretMaker) {
        accounts = Accounts(services, secrets: secrets, capabilities: [])
        _settings = Boxed(wrappedValue: settings)
        isAvailable = settings.hasTextMessages
    }

    /// Sends a new code, unless the number is already confirmed.
    ///
    /// - Throws: ``noPhone``, ``TooManyAttempts``, or a store error.
    package func requestCode(for user: UserID) async throws {
        _ = try await accounts.services.database.transact { txn in
            let preferences = try await Self.preferences(of: user, txn)
            guard isAvailable, let phone = preferences.phone else { throw Self.noPhone }
            guard try await Self.needsCode(preferences, of: user, txn) else { return }
            for allowance in allowances(of: user, phone) { try await allowance.require(at: txn.now(), txn) }
            try await sendCode(to: user, txn)
        }
    }

    /// Confirms the user's number, and marks it as unconfirmed for the user who held it before. Idempotent.
    ///
    /// - Throws: `invalid`, ``noPhone``, or a store error.
    package func confirm(_ typed: String, of user: UserID) async throws {
        let isRight = try await accounts.services.database.transact { txn in
            var preferences = try await Self.preferences(of: user, txn)
            guard let phone = preferences.phone else { throw Self.noPhone }
            guard try await Self.needsCode(preferences, of: user, txn) else { return true }
            guard try await Self.useCode(typed.filter { !$0.isWhitespace }, of: user, txn) else { return false }
            if let holder = try await txn.record(UsernameEntry.self, at: Self.holder(of: phone))?.record.user {
                var other = try await Self.preferences(of: holder, txn)
                other.phoneStatus = .unconfirmed
                txn.put(other, at: NotificationKeys.preferences(of: holder))
            }
            preferences.phoneStatus = .confirmed
            preferences.phoneGrantedAt = try await txn.timeOfGrant()
            preferences.hasStoppedTexts = false
            txn.put(preferences, at: NotificationKeys.preferences(of: user))
            txn.put(UsernameEntry(user), at: Self.holder(of: phone))
            return true
        }.value
        guard isRight else {
            throw DomainError.invalid(
                "/code",
                "wrong-code",
                "must be the newest code, within 30 minutes and five tries"
            )
        }
    }

    /// Sets or removes a number in the transaction that stores the preferences. A new number is sent a code, unless a
    /// limit on codes is used up or the site sends no text messages.
    func set(
        _ phone: String?,
        in preferences: inout NoticePreferences,
        of user: UserID,
        _ txn: Transaction
    ) async throws {
        guard phone != preferences.phone else { return }
        Self.release(preferences, of: user, txn)
        preferences.phone = phone
        preferences.hasStoppedTexts = false
        preferences.phoneStatus = phone == nil ? nil : .unconfirmed
        preferences.phoneGrantedAt = phone == nil ? nil : try await txn.timeOfGrant()
        guard isAvailable, let phone, try await allowances(of: user, phone).take(at: txn.now(), txn) else { return }
        try await sendCode(to: user, txn)
    }

    private static func needsCode(
        _ preferences: NoticePreferences,
        of user: UserID,
        _ txn: Transaction
    ) async throws -> Bool {
        guard preferences.isPhoneConfirmed else { return true }
        return try await txn.hasPhoneEnded(in: preferences, of: user)
    }

    /// Deletes the code and the index entry of a user's current number.
    static func release(_ preferences: NoticePreferences, of user: UserID, _ txn: Transaction) {
        txn.delete(PhoneCode.key(of: user))
        if let phone = preferences.phone, preferences.isPhoneConfirmed { txn.delete(holder(of: phone)) }
    }

    static func holder(of phone: String) -> DomainKey {
        DomainKey(.phoneHolders, in: Bucket(of: phone)).appending(phone)
    }

    /// The limits on codes. Accounts cost nothing, so the user's own limit does not bound a Twilio bill.
    private func allowances(of user: UserID, _ phone: String) -> [Allowance] {
        let ofTwilio = [Allowance.messages(to: "codes \(phone)", perDay: 5), settings.unconfirmedTextBudget]
        return [.phoneCodes(of: user)] + (settings.usesTwilio ? ofTwilio : [])
    }

    private func sendCode(to user: UserID, _ txn: Transaction) async throws {
        let number = accounts.secrets.random(7).reduce(0) { $0 << 8 | Int($1) } % 1_000_000
        txn.put(PhoneCode(Digits.text(number, 6), at: try await txn.now()), at: PhoneCode.key(of: user))
        try await accounts.schedule(PhoneCodeRequested.self, for: user, txn)
    }

    /// Uses up the code if it is right, and counts the attempt otherwise.
    private static func useCode(_ digits: String, of user: UserID, _ txn: Transaction) async throws -> Bool {
        let key = PhoneCode.key(of: user)
        guard var code = try await txn.record(PhoneCode.self, at: key)?.record,
            try await txn.now().duration(since: code.createdAt) < PhoneCode.lifetime
        else { return false }
        code.attempts += 1
        let isRight = code.digits == digits
        if isRight || code.attempts >= PhoneCode.maxAttempts { txn.delete(key) } else { txn.put(code, at: key) }
        return isRight
    }

    static func preferences(of user: UserID, _ txn: Transaction) async throws -> NoticePreferences {
        try await txn.noticePreferences(of: user) ?? NoticePreferences()
    }
}

/// The code for a user's current number. A change of the number deletes it.
struct PhoneCode: Record {
    let digits: String
    let createdAt: Instant
    var attempts: UInt64 = 0
    var unknownFields = UnknownFields()

    static let lifetime = Duration.minutes(30)
    static let maxAttempts: UInt64 = 5

    init(_ digits: String, at time: Instant) {
        self.digits = digits
        createdAt = time
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        digits = try reader.text(1)
        createdAt = try reader.instant(2)
        attempts = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, digits)
        writer.instant(2, createdAt)
        writer.number(3, attempts)
    }

    static func key(of user: UserID) -> DomainKey { DomainKey(.phoneCodes, in: Bucket(of: user)).appending(user) }
}

/// Sends a user's ``PhoneCode``.
enum PhoneCodeRequested: AccountJobKind {
    static let kind = JobKind(94, "phone-confirmation")
}

/// Checks that a phone number is confirmed for exactly the user that its index entry names.
struct PhoneRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .noticePreferences:
            let preferences: NoticePreferences = try item.record()
            guard let phone = preferences.phone, preferences.isPhoneConfirmed else { return [] }
            var key = item.key
            let user = UserID(try key.number())
            let label = "the phone index of user \(user)"
            return [
                Expectation("addresses", AccountPhones.holder(of: phone), label) { (entry: UsernameEntry) in
                    entry.user == user
                }
            ]
        case .phoneHolders:
            let user = try item.record(UsernameEntry.self).user
            var key = item.key
            let phone = try key.text()
            let label = "the confirmed number of user \(user)"
            return [
                Expectation("addresses", NotificationKeys.preferences(of: user), label) { (found: NoticePreferences) in
                    found.isPhoneConfirmed && found.phone == phone
                }
            ]
        default: return nil
        }
    }
}
