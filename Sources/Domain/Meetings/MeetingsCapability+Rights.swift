package import DomainAccounts
package import DomainCore

extension MeetingsCapability: RightsProvider {
    package static let grants = [
        Grant("meeting-notices", endsWith: [.block, .hiding], jobs: [MeetingNoticeJob.kind]),
        Grant("meeting-links", endsWith: [.block, .hiding]),
        Grant("calendar-feeds", endsWith: [.block, .hiding, .recovery]),
        Grant("meeting-answer-notices", endsWith: [.removal], jobs: [MeetingFact.kind]),
    ]

    package static func rightsSweeps(_ registry: ServiceRegistry) -> [RightsSweep] {
        [registry[Meetings.self].handover]
    }

    /// These reach people only through a ``MeetingNoticeJob``.
    package static let unconditionalJobs = [
        MeetingTimer.kind, MeetingFanOut.kind, AttendeeCopyJob.kind, GuestErasure.kind,
    ]
}
