import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APIStore
@testable import APITestSupport
@testable import DomainCore
@testable import DomainGuests
@testable import DomainNotifications

@Suite struct QueuedMailTests {
    enum Change: CaseIterable {
        case nothing, blockedAddress, blockedAccount, erasure

        /// A blocked user cannot sign in to download the receipt, and is still owed it.
        var keepsReceipt: Bool { self == .nothing || self == .blockedAccount }
    }

    /// Runs either the jobs that queue mails, or those that send them.
    private static func runMailJobs(calls: Bool, _ scene: DonorScene) async throws {
        let workers = await scene.server.workers { _, isCall in isCall == calls }
        try await scene.server.runJobs(after: .seconds(61), with: workers)
    }

    @Test func aQueuedMailIsDroppedIfConsentIsWithdrawn() async throws {
        try await DonorScene.run { scene in
            try await scene.record(1, #", "donor": {"name": "Cy", "email": "cy@example.net", "allowContact": true}"#)
            try await expectComparison(scene.client.send(.post, scene.root + "/approve").status, <, 300)
            let message = #"{"audience": "donors", "subject": "Thanks", "text": "We built it."}"#
            try await scene.post(scene.root + "/messages", message)
            try await scene.runJobs()
            let first = try require(scene.mails("message-to-donors").first)
            let link = try require(first.text.firstMatch(of: #/\/v1/unsubscribe/[a-z0-9]+/#))
            try await scene.post(scene.root + "/messages", message)
            try await Self.runMailJobs(calls: false, scene)
            try await expectEqual(scene.client.send(.post, String(link.0), [.authorization: ""]).status, 204)
            try await Self.runMailJobs(calls: true, scene)
            expectEqual(scene.mails("message-to-donors").count, 1)
        }
    }

    @Test(arguments: Change.allCases) func aQueuedMailIsCheckedAfresh(after change: Change) async throws {
        try await DonorScene.run { scene in
            let ada = try await scene.client.user("ada")
            let platform = scene.server.platform
            let id = try require(UserID(ada.id))
            try await scene.server.users.accounts.confirm(FoldedAddress("ada@example.org"), of: id)
            try await scene.give(300, by: ada)
            for _ in 0..<2 { try await Self.runMailJobs(calls: false, scene) }
            switch change {
            case .nothing: break
            case .blockedAddress:
                let mailbox = MailboxID("ada@example.org", platform.guests.tokens)
                _ = try await platform.services.database.transact {
                    try await $0.markBounced(mailbox.address, at: platform.services.now)
                }
            case .blockedAccount:
                try await expectComparison(scene.client.send(.post, "/v1/users/\(ada.id)/block").status, <, 300)
            case .erasure:
                let body = #"{"password": "\#(ada.password)"}"#
                let response = try await scene.client.send(.delete, "/v1/users/me", as: ada, body: body)
                try requireComparison(response.status, <, 300, "\(response.text)")
            }
            try await Self.runMailJobs(calls: true, scene)
            expectEqual(scene.mails("donation-receipt").count, change.keepsReceipt ? 1 : 0)
            try await scene.runJobs()
        }
    }
}
