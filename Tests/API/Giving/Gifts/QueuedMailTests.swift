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
@testable import DomainNotifications

@Suite struct QueuedMailTests {
    enum Change: CaseIterable {
        case nothing, blockedAddress, blockedAccount, erasure

        /// A blocked user cannot sign in to download the receipt, and is still owed it.
        var keepsReceipt: Bool { self == .nothing || self == .blockedAccount }
    }

    /// Runs either the jobs that queue mails, or those that send them.
    private static func runMailJobs(calls: Bool, _ world: DonorWorld) async throws {
        let workers = await world.server.workers { _, isCall in isCall == calls }
        try await world.server.runJobs(after: .seconds(61), with: workers)
    }

    @Test func aQueuedMailIsDroppedIfConsentIsWithdrawn() async throws {
        try await DonorWorld.run { world in
            try await world.record(1, #", "donor": {"name": "Cy", "email": "cy@example.net", "allowContact": true}"#)
            try await expectComparison(world.client.send(.post, world.root + "/approve").status, <, 300)
            let message = #"{"audience": "donors", "subject": "Thanks", "text": "We built it."}"#
            try await world.post(world.root + "/messages", message)
            try await world.runJobs()
            let first = try require(world.mails("message-to-donors").first)
            let link = try require(first.text.firstMatch(of: #/\/v1/unsubscribe/[a-z0-9]+/#))
            try await world.post(world.root + "/messages", message)
            try await Self.runMailJobs(calls: false, world)
            try await expectEqual(world.client.send(.post, String(link.0), [.authorization: ""]).status, 204)
            try await Self.runMailJobs(calls: true, world)
            expectEqual(world.mails("message-to-donors").count, 1)
        }
    }

    @Test(arguments: Change.allCases) func aQueuedMailIsCheckedAfresh(after change: Change) async throws {
        try await DonorWorld.run { world in
            let ada = try await world.client.user("ada")
            let platform = world.server.platform
            let id = try require(UserID(ada.id))
            try await world.server.users.accounts.confirm(FoldedAddress("ada@example.org"), of: id)
            try await world.give(300, by: ada)
            for _ in 0..<2 { try await Self.runMailJobs(calls: false, world) }
            switch change {
            case .nothing: break
            case .blockedAddress: _ = try await platform.services.database.transact { try await $0.stopMail(to: id) }
            case .blockedAccount:
                try await expectComparison(world.client.send(.post, "/v1/users/\(ada.id)/block").status, <, 300)
            case .erasure:
                let body = #"{"password": "\#(ada.password)"}"#
                let response = try await world.client.send(.delete, "/v1/users/me", as: ada, body: body)
                try requireComparison(response.status, <, 300, "\(response.text)")
            }
            try await Self.runMailJobs(calls: true, world)
            expectEqual(world.mails("donation-receipt").count, change.keepsReceipt ? 1 : 0)
            try await world.runJobs()
        }
    }
}
