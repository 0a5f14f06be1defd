import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainNotifications

@Suite struct MembersFanOutTests {
    @Test func theLargestTeamIsNotifiedCompletely() async throws {
        let jobs = TestDomain()
        let first = try await jobs.user("ada").record.id
        let last = try await jobs.user("zoe").record.id
        let members = [first] + (2..<Organizations.memberLimit).map { UserID(1 << 40 + UInt64($0)) } + [last]
        let notices = [Notices.ownerAdded, Notices.managerAdded]
        _ = try await jobs.services.database.transact { txn in
            for notice in notices {
                let topic = NoticeSubject("organization", 1)
                try txn.notify(
                    members,
                    notice,
                    about: topic,
                    facts: [],
                    revision: notice.rawValue,
                    at: jobs.services.now
                )
            }
        }
        try await jobs.runJobs()
        for user in [first, last] {
            let inbox = try await jobs.services.database.snapshot().notifications(of: user).collect()
            for notice in notices { expectEqual(inbox.count { $0.record.notice == notice.rawValue }, 1) }
        }
    }
}
