package import DomainCore

/// A user's TOTP secret and recovery codes.
///
/// It is *pending* until the user has entered a first code, so that a failed set-up cannot lock them out.
package struct SecondFactor: Record {
    let secret: [UInt8]
    let createdAt: Instant
    /// The session that is setting it up, or nil once it is active.
    private(set) var pendingIn: SessionID?
    /// The time step of the last accepted code.
    private var usedStep: UInt64?
    /// Digests of the unused recovery codes.
    private(set) var recoveryDigests: [String] = []
    /// Consecutive wrong codes.
    private var failures: UInt64 = 0
    private var blockedUntil: Instant?
    package var unknownFields = UnknownFields()

    /// How long a set-up may take.
    private static let setupTime = Duration.minutes(30)
    private static let recoveryCodeCount = 10
    /// 120 bits, which are 24 characters. From 112 bits, a fast digest is enough (OWASP ASVS 5.0, 6.5.2).
    private static let recoveryCodeBytes = 15
    private static let freeFailures: UInt64 = 5

    init(secret: [UInt8], in session: SessionID, at now: Instant) {
        self.secret = secret
        createdAt = now
        pendingIn = session
    }

    package static func key(of user: UserID) -> DomainKey {
        DomainKey(.secondFactors, in: Bucket(of: user)).appending(user)
    }

    package var isActive: Bool { pendingIn == nil }

    func isPending(in session: SessionID, at now: Instant) -> Bool {
        pendingIn == session && now.duration(since: createdAt) < Self.setupTime
    }

    /// Activates the factor if the code is right.
    mutating func activate(_ code: OneTimeCode, at now: Instant) -> Bool {
        guard let step = code.totp.step(of: code.text, secret, at: now, after: nil) else { return false }
        usedStep = step
        pendingIn = nil
        return true
    }

    /// Checks a code, and uses it up or counts the failure. The record must be stored either way.
    ///
    /// From the fifth consecutive failure, app codes are refused for 30 seconds, doubling up to an hour. Recovery codes
    /// are too long to guess and always work, so that an intruder with only the password cannot lock the owner out.
    /// `clockSkew` corrects `now` for app codes while cluster time differs from the true time.
    mutating func accept(
        _ code: OneTimeCode,
        at now: Instant,
        clockSkew: Duration = .zero,
        _ secrets: any SecretMaker
    ) throws(TooManyAttempts) -> Bool {
        if let index = recoveryDigests.firstIndex(of: Self.digest(code.text, secrets)) {
            recoveryDigests.remove(at: index)
        } else if let blockedUntil, now < blockedUntil {
            throw TooManyAttempts(wait: blockedUntil.duration(since: now))
        } else if let step = code.totp.step(of: code.text, secret, at: now.advanced(by: clockSkew), after: usedStep) {
            usedStep = step
        } else {
            failures += 1
            guard failures >= Self.freeFailures else { return false }
            blockedUntil = now.advanced(by: .seconds(min(3_600, 30 << min(failures - Self.freeFailures, 7))))
            return false
        }
        failures = 0
        blockedUntil = nil
        return true
    }

    // MARK: Recovery codes

    /// Returns new codes such as `7QKD-M2XA-P4ZR-6HNC-T3VW-5JEY`.
    static func makeRecoveryCodes(_ secrets: any SecretMaker) -> [String] {
        (0..<recoveryCodeCount).map { _ in
            let letters = Array(TOTP.base32(secrets.random(recoveryCodeBytes)))
            return stride(from: 0, to: letters.count, by: 4).map { String(letters[$0..<$0 + 4]) }.joined(separator: "-")
        }
    }

    mutating func setRecoveryCodes(_ codes: [String], _ secrets: any SecretMaker) {
        recoveryDigests = codes.map { Self.digest($0.filter { $0 != "-" }, secrets) }
    }

    private static func digest(_ code: String, _ secrets: any SecretMaker) -> String {
        // Base32 has no 0, 1 or 8, so these are misread letters.
        let letters: [Character: Character] = ["0": "O", "1": "I", "8": "B"]
        let code = String(code.map { letters[$0] ?? $0 })
        return Base64.encodeForAddresses(secrets.digest(Array(code.utf8), key: Array("gala recovery code".utf8)))
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        secret = try reader.bytes(1)
        createdAt = try reader.instant(2)
        pendingIn = try reader.id(ifPresent: 3)
        usedStep = try reader.number(ifPresent: 4)
        recoveryDigests = try reader.texts(5)
        failures = try reader.number(6)
        blockedUntil = try reader.instant(ifPresent: 7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.bytes(1, secret)
        writer.instant(2, createdAt)
        writer.id(3, pendingIn)
        writer.number(4, usedStep)
        writer.texts(5, recoveryDigests)
        writer.number(6, failures)
        writer.instant(7, blockedUntil)
    }
}

/// Notifies a user that a second factor was added.
package enum SecondFactorAdded: AccountJobKind {
    package static let kind = JobKind(95, "second-factor-added")
}

/// Notifies a user that their second factor was removed.
package enum SecondFactorRemoved: AccountJobKind {
    package static let kind = JobKind(96, "second-factor-removed")
}
