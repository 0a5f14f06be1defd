import DomainAccounts
public import DomainCore

/// A user's notification preferences.
public struct NoticePreferences: Record, Hashable {
    public internal(set) var language: Language = .english
    /// The phone number for text messages, if any.
    public internal(set) var phone: String?
    /// Nil without a number, and for a number that was stored below feature level 3.
    var phoneStatus: AddressStatus?
    /// When the number was entered or last confirmed. Nil if that was before feature level 9.
    var phoneGrantedAt: Instant?
    /// Whether the number has opted out at the provider. It gets only codes until it is confirmed again or replaced.
    package internal(set) var hasStoppedTexts = false
    /// The bounce mark of a release up to feature level 8. Nothing sets it: see ``MailboxStatus``.
    var bouncedAddress: String?
    /// The user's channels by topic. Other topics use ``usualChannels``.
    private(set) var chosen: [Topic: Set<Channel>] = [:]
    /// A language of a newer version, kept until the user chooses another.
    private var unknownLanguage: String?
    /// The bits of topics and channels of a newer version, by topic number.
    private var unknownChannels: [UInt64: UInt64] = [:]
    public var unknownFields = UnknownFields()

    /// The default channels.
    public static let usualChannels: Set<Channel> = [.inbox, .email]

    init() {}

    /// Returns the channels for a topic. Receipts and account notifications always include email.
    public func channels(of topic: Topic) -> Set<Channel> {
        let channels = chosen[topic] ?? Self.usualChannels
        return topic.isAlwaysMailed ? channels.union([.email]) : channels
    }

    package var isPhoneConfirmed: Bool { phoneStatus == .confirmed }

    mutating func choose(_ language: Language) {
        self.language = language
        unknownLanguage = nil
    }

    mutating func choose(_ channels: Set<Channel>, for topic: Topic) { chosen[topic] = channels }

    public init(from reader: inout RecordReader) throws(RecordError) {
        // A language added by a newer version falls back to English.
        let code = try reader.text(1)
        if let known = Language(rawValue: code) { language = known } else { unknownLanguage = code }
        phone = try reader.text(ifPresent: 2)
        bouncedAddress = try reader.text(ifPresent: 3)
        for number in try reader.numbers(4) {
            guard let topic = Topic(rawValue: number >> 16) else {
                unknownChannels[number >> 16] = number & 0xFFFF
                continue
            }
            let channels = Set(Channel.ofUsers.filter { number & (1 << $0.rawValue) != 0 })
            chosen[topic] = channels
            let rest = number & 0xFFFF & ~Self.bits(channels)
            if rest != 0 { unknownChannels[topic.rawValue] = rest }
        }
        phoneStatus = try reader.choice(ifPresent: 5)
        hasStoppedTexts = try reader.flag(ifPresent: 6) ?? false
        phoneGrantedAt = try reader.instant(ifPresent: 7)
    }

    public func write(to writer: inout RecordWriter) {
        writer.text(1, unknownLanguage ?? language.rawValue)
        writer.text(2, phone)
        writer.text(3, bouncedAddress)
        var bits = unknownChannels
        for (topic, channels) in chosen { bits[topic.rawValue, default: 0] |= Self.bits(channels) }
        writer.numbers(4, bits.map { $0 << 16 | $1 }.sorted())
        writer.choice(5, phoneStatus)
        writer.flag(6, hasStoppedTexts ? true : nil)
        writer.instant(7, phoneGrantedAt)
    }

    private static func bits(_ channels: Set<Channel>) -> UInt64 {
        Channel.ofUsers.filter(channels.contains).reduce(0) { $0 | 1 << $1.rawValue }
    }
}

/// A partial update of ``NoticePreferences``. Nil properties are left unchanged.
public struct PreferencesChange: Sendable {
    public var language: Language?
    /// The phone number. `.some(nil)` removes it.
    public var phone: String??
    /// Channels by topic.
    public var topics: [Topic: Set<Channel>] = [:]

    /// Creates an empty update.
    public init() {}

    /// Normalizes a phone number to `+` and 7 to 15 digits (E.164), dropping spaces and punctuation. Returns nil if it
    /// is invalid.
    public static func phoneNumber(_ text: String) -> String? {
        var digits = text.filter { !" .-()/\u{A0}".contains($0) }
        if digits.hasPrefix("00") { digits = "+" + digits.dropFirst(2) }
        guard digits.first == "+", (7...15).contains(digits.utf8.count - 1),
            digits.utf8.dropFirst().allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) })
        else { return nil }
        return digits
    }
}

/// A device registered for push messages.
struct Device: Record, Hashable {
    let id: UInt64
    /// The push provider's token for the device.
    let token: String
    /// Nil if it was registered before feature level 9.
    let registeredAt: Instant?
    var unknownFields = UnknownFields()

    /// The maximum number of devices per user. Adding another replaces the oldest.
    static let limit = 10

    init(id: UInt64, token: String, at now: Instant) {
        self.id = id
        self.token = token
        registeredAt = now
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.number(1)
        token = try reader.text(2)
        registeredAt = try reader.instant(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, id)
        writer.text(2, token)
        writer.instant(3, registeredAt)
    }
}
