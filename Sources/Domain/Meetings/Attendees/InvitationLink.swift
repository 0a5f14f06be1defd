import DomainCore
import DomainNotifications
import KVStore

extension FeatureLevel {
    /// The level from which a removed attendee can be invited again. A node of level 8 would accept their old link, and
    /// refuse the new one.
    static let renewedInvitationLinks: FeatureLevel = 9
}

/// The signed content of the link with which an attendee reads and answers an invitation without signing in.
struct InvitationLink {
    private static let purpose = "rsvp"

    let meeting: MeetingID
    let attendee: AttendeeID
    /// See ``MeetingAttendee/linkRevision``. The token omits the revision 0.
    private let revision: UInt64

    init(for attendee: MeetingAttendee, to meeting: MeetingID) {
        self.meeting = meeting
        self.attendee = attendee.id
        revision = attendee.linkRevision
    }

    /// Returns nil unless the site has signed the token.
    init?(_ token: String, _ tokens: MailTokens) {
        guard let numbers = tokens.verify(Self.purpose, token), (2...3).contains(numbers.count) else { return nil }
        meeting = MeetingID(numbers[0])
        attendee = AttendeeID(numbers[1])
        revision = numbers.count == 3 ? numbers[2] : 0
    }

    func token(_ tokens: MailTokens) -> String? {
        tokens.sign(Self.purpose, [meeting.rawValue, attendee.rawValue] + (revision == 0 ? [] : [revision]))
    }

    /// Returns whether no later invitation has replaced the link.
    ///
    /// - Parameter found: The attendee that the link leads to. After a merge, that is not the record that it names.
    func isLatest(for found: MeetingAttendee, in store: some RecordView) async throws -> Bool {
        if found.id == attendee { return found.linkRevision == revision }
        let named = try await store.record(MeetingAttendee.self, at: MeetingKeys.attendee(attendee, of: meeting))
        return named?.record.linkRevision == revision && named?.record.mergedLinkRevision == found.linkRevision
    }
}
