package import DomainAccounts
package import DomainCore
package import KVStore

extension MeetingAttendee {
    /// The invited user, and whether they have agreed to be named to the organizers. Nil for a guest.
    package var namedUser: NamedUser? {
        user.map { NamedUser($0, isConfirmed || $0 == invitedBy ? .accepted : .invited) }
    }
}

extension Snapshot {
    /// Returns attendees as their organizers may see them. A user who was invited by username appears under that
    /// username unless they invited themselves, or one of their own present answers is "accepted" or "maybe".
    package func disclosed(_ attendees: [MeetingAttendee]) async throws(TransactionError) -> [MeetingAttendee] {
        let invited = attendees.enumerated().compactMap { index, attendee -> (index: Int, user: UserID)? in
            guard let named = attendee.namedUser, attendee.email == nil, !attendee.isErased else { return nil }
            return named.disclose { _ in attendee.name } == nil ? (index, named.id) : nil
        }
        var shown = attendees
        for (index, account) in zip(invited.map(\.index), try await users(invited.map(\.user))) {
            shown[index].name = account?.username.description ?? ""
        }
        return shown
    }
}

extension MeetingsCapability: InvitationProvider {
    package static let invitationKind = Invitation.Kind.meeting

    package static func invitationSource(_ registry: ServiceRegistry) -> any InvitationSource {
        UnansweredMeetings(meetings: registry[Meetings.self])
    }
}

/// Offers a user's open meeting invitations to the list of invitations in their account.
private struct UnansweredMeetings: InvitationSource {
    let meetings: Meetings

    func invitations(of user: UserID, _ page: PageRequest, in snapshot: Snapshot) async throws -> Page<Invitation> {
        var filter = MeetingFilter()
        filter.isOwn = true
        filter.statuses = [.scheduled]
        return try await meetings.list(filter, for: user, page).invitations { view in
            isOpen(view)
                ? Invitation(to: view.meeting.id, of: view.meeting.organization, title: view.meeting.name) : nil
        }
    }

    func accept(_ subject: UInt64, _ actor: Actor) async throws {
        let caller = MeetingCaller.user(actor.user, of: MeetingID(subject))
        try await meetings.answer(MeetingReply(answer: .accepted), as: caller, scope: .part)
    }

    func decline(_ subject: UInt64, _ actor: Actor) async throws {
        let caller = MeetingCaller.user(actor.user, of: MeetingID(subject))
        do {
            guard isOpen(try await meetings.view(as: caller)) else { return }
            try await meetings.answer(MeetingReply(answer: .rejected), as: caller, scope: .part)
        } catch let error as DomainError where error == .notFound {
            return
        }
    }

    private func isOpen(_ view: MeetingView) -> Bool {
        guard let attendee = view.attendee, view.meeting.status == .scheduled else { return false }
        return !attendee.isConfirmed && attendee.answer != .rejected
    }
}
