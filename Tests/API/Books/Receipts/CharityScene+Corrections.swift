import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCharities
@testable import DomainCore

extension CharityScene {
    func deliverYear() async throws {
        if try await yearEnd("issue")["letters"] != nil { _ = try await letters() }
        _ = try await yearEnd("confirm-post")
    }

    /// Returns the import's path.
    func importAndDeliver() async throws -> String {
        let file = "name,email,amount,date\nBen Birch,ben@example.org,300,2025-03-01\n"
        let path = "/v1/imports/" + (try await create(uri + "/imports?eventId=\(event)", file))
        try await runJobs()
        try await edit(path, #"{"certifiedElsewhere": false}"#)
        try await runJobs()
        try await requireComparison(post(path + "/confirm", "").status, <, 300)
        try await deliverYear()
        return path
    }

    /// Returns a member of each invoice, newest first.
    func invoices(_ member: String, after delay: Duration = .seconds(601)) async throws -> [String?]? {
        try await runJobs(after: delay)
        return try await get(uri + "/ticket-invoices").json["items"].array?.map { $0[member].string }
    }

    func refundCheque(_ gift: String) async throws {
        try await create(uri + "/offline-gifts/\(gift)/refunds", #"{"amount": 50, "date": "2025-03-02"}"#)
    }

    private func correctionItems() async throws -> [ReadJSON] {
        try await runJobs(after: .seconds(1))
        return try require(try await get(uri + "/document-corrections").json["items"].array)
    }

    func corrections() async throws -> [CorrectionRow] {
        try await correctionItems().map { CorrectionRow(name: $0["name"].string, status: $0["status"].string) }
    }

    func listedNumbers() async throws -> [String] {
        try await correctionItems().map { $0["number"].string ?? "" }
    }

    func sendCorrections() async throws {
        for number in try await listedNumbers() {
            try await requireComparison(post(uri + "/document-corrections/\(number)/send", "").status, ==, 204)
        }
    }

    /// Stores the documents as an earlier release would have.
    func rewriteRegister(_ change: (inout Receipt) -> Void) async throws {
        try await runJobs()
        let id = try require(OrganizationID(organization))
        _ = try await server.platform.services.database.transact { txn in
            for stored in try await txn.all(Receipt.self, under: ReceiptKeys.register(of: id)).collect() {
                var receipt = stored.record
                change(&receipt)
                try await txn.save(receipt, replacing: stored.record)
            }
        }
    }

    /// Runs the migration `outdated-documents`, which must change no document, mail nobody and leave the store
    /// consistent.
    ///
    /// - Parameter rows: The name of the ``FrozenRows`` that first replace the store's contents.
    func upgrade(from rows: String? = nil) async throws {
        if let rows { try server.load(rows) }
        let documents = try await register()
        let mails = sentMails.count
        let database = server.platform.services.database
        // The scene has completed it on an empty store.
        let backfill = OutdatedDocuments.receiptScan.backfill
        _ = try await database.transact { txn in
            for key in [backfill.stateKey, backfill.progressKey] { txn.delete(key) }
        }
        try await Backfills(database, capabilities: Capabilities.all).complete()
        try await expectEqual(register(), documents)
        expectEqual(sentMails.count, mails)
        expectEmpty(try await Verification(database).run().breaches)
    }
}

struct CorrectionRow: Equatable {
    let name: String?
    let status: String?
}
