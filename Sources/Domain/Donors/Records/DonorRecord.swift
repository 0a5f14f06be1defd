package import DomainCore
import DomainNotifications

/// One source of an organization's gifts. A record belongs to one organization, and has one of three kinds:
///
/// - An *account's* record stands for a user with an account. Its name and email address follow the user's profile,
///   unless staff have corrected them.
/// - A *guest's* record stands for one name that was typed with a guest's email address. A couple who share an address
///   therefore have one guest user and two records.
/// - A *contact* has no user. Staff or an import have entered its details.
///
/// An offline gift names its record in ``OfflineGift/contact``, which may be of any kind. An online gift names only its
/// payer, and ``DonorID`` derives the record's id from the payer. A ``MovedGift`` overrides that for one gift.
///
/// Records of the same person form a tree, which is shown as one ``Donor`` with the root's id and name:
///
///     account "Ann Alder" (root) ◀─ contact "A. Alder" ◀─ guest "Ann Alder"
///
/// A *merge* makes one root the ``parent`` of another root. It rewrites no gift, so staff can undo it. Records with the
/// same name and email address are merged automatically, unless both donors have an account or staff have marked them
/// as different people (``distinctFrom``). `DonorBook.join` has further limits, such as for unconfirmed addresses.
/// Every record stores its ``root``, and the root lists the other ``members``.
package struct DonorRecord: Record, Hashable {
    package let id: DonorID
    package let organization: OrganizationID
    /// Nil for a contact.
    package let user: UserID?
    let createdAt: Instant
    package internal(set) var details: ContactDetails
    /// When the postal address was stated. An older gift does not replace it.
    var addressAt: Instant?
    /// When the consent was given or withdrawn. An older gift does not replace it.
    var consentAt: Instant?
    /// Whether the consent came from somebody who has not confirmed their email address.
    var isConsentUnconfirmed = false
    /// Whether the postal address and the first and last name came from somebody who has not confirmed their email
    /// address.
    var isAddressUnconfirmed = false
    /// The number of offline gifts that are not void.
    package internal(set) var giftCount = 0
    /// The sums of those gifts, less refunds.
    package internal(set) var given = DonorSums()
    /// The import that created the record. Nil once staff have corrected the record. Undoing that import deletes the
    /// record, unless it has other gifts or an address from a form, or another capability relies on it.
    package var importID: GiftImportID?
    /// The details that later imports have replaced, oldest first, so that the imports can be undone.
    var revisions: [DonorRevision] = []
    /// The guest's visit that created the record. Only that visit, or a guest who has confirmed the email address, can
    /// state the record's consent or postal address with a donation.
    var visit: UInt64?
    /// In a guest user's first record, the hashes of the names of all their records. See ``DonorID``.
    var guestNames: [UInt64] = []
    /// A name or an email address that staff have corrected no longer follows the user's profile.
    var isNameCorrected = false
    package internal(set) var isEmailCorrected = false
    /// When staff last replaced the email address, also that of a contact. Nil if that was before feature level 9.
    var emailCorrectedAt: Instant?
    /// The record that this record was merged into.
    var parent: DonorID?
    /// The root of the record's tree, which may be the record itself.
    package var root: DonorID
    /// In a root, all other records of its tree.
    var members: [DonorID] = []
    /// Records that staff have said are other people.
    package internal(set) var distinctFrom: [DonorID] = []
    /// Whether the record is also stored as a ``DonorContact``. The record's next change deletes that row.
    var hasContactRow = false
    /// Whether staff have erased the record of a user who still exists. The record stays without details, because it
    /// would otherwise be derived from the user's gifts again. The user's next gift ends this state.
    var isErased = false
    package var unknownFields = UnknownFields()

    package var kind: ListedDonor.Kind { user.map { $0.isGuest ? .guest : .user } ?? .contact }

    /// Whether the record or its user is erased, or the user is an operator account.
    var isNameless: Bool { details.name.isEmpty }

    init(_ id: DonorID, _ details: ContactDetails, of organization: OrganizationID, user: UserID?, at time: Instant) {
        self.id = id
        self.organization = organization
        self.user = user
        self.details = details
        createdAt = time
        root = id
    }

    /// - Parameter sign: 1 to add the gift, and -1 to take it out.
    mutating func count(_ gift: OfflineGift, sign: Int) {
        guard !gift.isVoid else { return }
        giftCount += sign
        given.add(Money(Int64(sign) * gift.net.amount, gift.money.currency))
    }

    /// Copies the details that were stated with an offline gift. The record keeps a postal address or consent that is
    /// newer than `time`, and always keeps a known first or last name.
    package mutating func learn(_ stated: ContactDetails, at time: Instant) {
        if let address = stated.address, time >= addressAt ?? time {
            details.address = address
            addressAt = time
        }
        if let consent = stated.consent, time >= consentAt ?? time {
            details.consent = consent
            consentAt = time
        }
        details.firstName = details.firstName ?? stated.firstName
        details.lastName = details.lastName ?? stated.lastName
        details.isCompany = details.isCompany || stated.isCompany
        details.language = stated.language ?? details.language
    }

    /// Applies what staff have changed in the details that they were shown.
    mutating func correct(_ shown: ContactDetails, to new: ContactDetails, at now: Instant) {
        // Undoing an import must not restore an address that staff have removed, and no revision may keep it.
        if new.address != shown.address { revisions = [] }
        if new != shown { importID = nil }
        if new.name != shown.name {
            details.name = new.name
            isNameCorrected = user != nil
        }
        if new.email != shown.email {
            details.email = new.email
            isEmailCorrected = user != nil && new.email != nil
            emailCorrectedAt = new.email == nil ? nil : now
        }
        if new.address != shown.address {
            details.address = new.address
            addressAt = now
            isAddressUnconfirmed = false
        }
        if new.consent != shown.consent {
            details.consent = new.consent
            consentAt = now
            isConsentUnconfirmed = false
        }
        details.firstName = new.firstName
        details.lastName = new.lastName
        details.isCompany = new.isCompany
        if new.language != shown.language { details.language = new.language }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        user = try reader.id(ifPresent: 3)
        createdAt = try reader.instant(4)
        details = ContactDetails(name: try reader.text(5))
        details.email = try reader.text(ifPresent: 6)
        details.address = try reader.text(ifPresent: 7)
        details.firstName = try reader.text(ifPresent: 8)
        details.lastName = try reader.text(ifPresent: 9)
        details.isCompany = try reader.flag(ifPresent: 10) ?? false
        details.consent = try reader.flag(ifPresent: 11)
        addressAt = try reader.instant(ifPresent: 12)
        consentAt = try reader.instant(ifPresent: 13)
        isConsentUnconfirmed = try reader.flag(ifPresent: 14) ?? false
        giftCount = try reader.tally(15)
        given = try reader.sums(16)
        importID = try reader.id(ifPresent: 17)
        visit = try reader.number(ifPresent: 18)
        guestNames = try reader.numbers(19)
        isNameCorrected = try reader.flag(ifPresent: 20) ?? false
        isEmailCorrected = try reader.flag(ifPresent: 21) ?? false
        parent = try reader.id(ifPresent: 22)
        root = try reader.id(ifPresent: 23, as: DonorID.self) ?? id
        members = try reader.numbers(24).map { DonorID($0) }
        distinctFrom = try reader.numbers(25).map { DonorID($0) }
        hasContactRow = try reader.flag(ifPresent: 26) ?? false
        isAddressUnconfirmed = try reader.flag(ifPresent: 27) ?? false
        details.language = try reader.text(ifPresent: 40).flatMap(Language.init(rawValue:))
        revisions = try reader.records(45)
        isErased = try reader.flag(ifPresent: 46) ?? false
        emailCorrectedAt = try reader.instant(ifPresent: 47)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.id(3, user)
        writer.instant(4, createdAt)
        writer.text(5, details.name)
        writer.text(6, details.email)
        writer.text(7, details.address)
        writer.text(8, details.firstName)
        writer.text(9, details.lastName)
        writer.flag(10, details.isCompany ? true : nil)
        writer.flag(11, details.consent)
        writer.instant(12, addressAt)
        writer.instant(13, consentAt)
        writer.flag(14, isConsentUnconfirmed ? true : nil)
        writer.tally(15, giftCount)
        writer.sums(16, given)
        writer.id(17, importID)
        writer.number(18, visit)
        writer.numbers(19, guestNames)
        writer.flag(20, isNameCorrected ? true : nil)
        writer.flag(21, isEmailCorrected ? true : nil)
        writer.id(22, parent)
        writer.id(23, root == id ? nil : root)
        writer.numbers(24, members.map(\.rawValue))
        writer.numbers(25, distinctFrom.map(\.rawValue))
        writer.flag(26, hasContactRow ? true : nil)
        writer.flag(27, isAddressUnconfirmed ? true : nil)
        writer.text(40, details.language?.rawValue)
        writer.records(45, revisions)
        writer.flag(46, isErased ? true : nil)
        writer.instant(47, emailCorrectedAt)
    }
}
