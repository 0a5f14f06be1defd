public import DomainCore

/// An account or, if `id.isGuest`, a guest user. Its secrets are stored separately, in ``Credentials``.
public struct User: Record, Hashable {
    public let id: UserID
    /// The login name.
    public let username: Username
    public internal(set) var profile: Profile
    /// Always includes `donor`, because an access token without a role is refused.
    public internal(set) var roles: Roles {
        get { storedRoles.union(.donor) }
        set { storedRoles = newValue.union(.donor) }
    }
    /// Earlier releases could store any set, even an empty one.
    private var storedRoles: Roles
    public let createdAt: Instant
    public internal(set) var updatedAt: Instant
    /// Nil for a guest user, and for an address that was stored below feature level 3.
    package internal(set) var emailStatus: AddressStatus?
    /// For an account, the guest users of the confirmed addresses that it has replaced. Their gifts and tickets stay
    /// with the account, and do not pass to the next owner of the address.
    package internal(set) var claimedGuests: [UserID] = []
    /// For a guest user in an account's ``claimedGuests``, that account.
    package internal(set) var claimedBy: AccountID?
    /// When the account last confirmed an address. Nil if that was before feature level 9.
    package internal(set) var addressConfirmedAt: Instant?
    /// The gifts that the account has not gained by confirming their address. See ``AddressCorrector``.
    var withheldGifts: [WithheldGifts] = []
    public var unknownFields = UnknownFields()

    init(id: UserID, username: Username, profile: Profile, roles: Roles, createdAt: Instant) {
        self.id = id
        self.username = username
        self.profile = profile
        storedRoles = roles
        self.createdAt = createdAt
        updatedAt = createdAt
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        guard let username = Username(try reader.text(2)) else { throw RecordError("invalid username") }
        self.username = username
        let name = try reader.text(3)
        let email = try reader.text(4)
        var dateOfBirth: CalendarDate?
        if let days = try reader.text(ifPresent: 5) {
            guard let date = CalendarDate(days) else { throw RecordError("invalid date of birth") }
            dateOfBirth = date
        }
        let location = try reader.text(ifPresent: 6)
        profile = Profile(name: name, email: email, dateOfBirth: dateOfBirth, location: location)
        storedRoles = Roles(rawValue: try reader.number(7))
        createdAt = try reader.instant(8)
        updatedAt = try reader.instant(9)
        emailStatus = try reader.choice(ifPresent: 10)
        claimedGuests = try reader.numbers(11).map { UserID($0) }
        claimedBy = try reader.number(ifPresent: 12).flatMap { AccountID(UserID($0)) }
        addressConfirmedAt = try reader.instant(ifPresent: 13)
        withheldGifts = try reader.records(14)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, username.description)
        writer.text(3, profile.name)
        writer.text(4, profile.email)
        writer.text(5, profile.dateOfBirth?.description)
        writer.text(6, profile.location)
        writer.number(7, storedRoles.rawValue)
        writer.instant(8, createdAt)
        writer.instant(9, updatedAt)
        writer.choice(10, emailStatus)
        writer.numbers(11, claimedGuests.map(\.rawValue))
        writer.id(12, claimedBy?.user)
        writer.instant(13, addressConfirmedAt)
        writer.records(14, withheldGifts)
    }
}

/// The details that a user provides about themselves.
public struct Profile: Hashable, Sendable {
    /// The display name.
    public var name: String
    public var email: String
    /// Shown only to the user and to admins. Reports use it in aggregate.
    public var dateOfBirth: CalendarDate?
    /// The place of residence, as free text. Shown only to the user and to admins.
    public var location: String?

    /// Creates a profile without validating it.
    public init(name: String, email: String, dateOfBirth: CalendarDate? = nil, location: String? = nil) {
        self.name = name
        self.email = email
        self.dateOfBirth = dateOfBirth
        self.location = location
    }

    /// Validates the profile.
    ///
    /// - Parameter storedEmail: The user's current address, which is always accepted; nil for a new user.
    package func check(today: CalendarDate, storedEmail: String?, _ errors: inout ValidationErrorCollector) {
        errors.check("/name", name, characters: 1...200)
        if email != storedEmail, let rule = Self.violatedRule(ofNewAddress: email) {
            errors.add("/email", "no-address", rule)
        }
        if let location { errors.check("/location", location, characters: 1...200) }
        if let dateOfBirth, dateOfBirth > today || dateOfBirth.year < 1900 {
            errors.add("/dateOfBirth", "out-of-range", "must be a date from 1900 to today")
        }
    }

    /// Returns whether the text is an email address within RFC 5321's length limits. Quoted local parts and address
    /// literals are not supported. An address that is being set must also have a dot-atom as its local part.
    public static func isAddress(_ text: String) -> Bool {
        let parts = text.split(separator: "@", omittingEmptySubsequences: false)
        guard parts.count == 2, text.utf8.count <= 254, (1...64).contains(parts[0].utf8.count),
            text.unicodeScalars.allSatisfy({ $0.value > 0x20 && $0.value != 0x7F && !$0.properties.isWhitespace })
        else { return false }
        let labels = parts[1].split(separator: ".", omittingEmptySubsequences: false)
        return labels.allSatisfy { label in
            (1...63).contains(label.utf8.count) && label.first != "-" && label.last != "-"
                && label.unicodeScalars.allSatisfy {
                    $0.value >= 0x80 || $0.properties.isAlphabetic || $0 == "-" || ("0"..."9").contains($0)
                }
        }
    }
}

/// An index entry that maps a username, an address or a phone number to a user.
package struct UsernameEntry: Record {
    package let user: UserID
    package var unknownFields = UnknownFields()

    package init(_ user: UserID) { self.user = user }

    package init(from reader: inout RecordReader) throws(RecordError) { user = try reader.id(1) }

    package func write(to writer: inout RecordWriter) { writer.id(1, user) }
}
