import Domain
import HTTPTypes
import KVStore
import MailParsing
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCharities
@testable import DomainCore

/// The receipts, statements and invoices that have reached people, by number.
struct HeldDocuments {
    var recipients: [String: Set<Int>] = [:]
    /// The people who have been told that a document is cancelled.
    var notified: [String: Set<Int>] = [:]
    /// How many holders the register had for a delivered document when it was last read.
    var knownHolderCounts: [String: Int] = [:]
    var readMails = 0
    /// People who are merged by mistake. The first with an email address gets the mail of all.
    var merged: [Int] = []

    func holders(of number: String) -> Set<Int> { (recipients[number] ?? []).subtracting(notified[number] ?? []) }
}

/// Follows mail and letters, and compares what each payer holds with the model.
extension Clerk {
    private static let taxYear = 2030

    func runJobsAndReadMail() async throws {
        try await world.runJobs(after: .seconds(2))
        dinner.isCancelling = false
        try await readMail()
    }

    func runYearEnd() async throws {
        guard today.year > Self.taxYear else { return }
        try await send(.post, "/year-end", ["year": Self.taxYear, "task": "issue"])
        let issued = try await finishedYearEnd()
        if issued["letters"].int != 0 {
            _ = try await world.get(world.uri + "/year-end/letters?year=\(Self.taxYear)")
            let revision = issued["revision"].int ?? 0
            try await send(.post, "/year-end", ["year": Self.taxYear, "task": "confirm-post", "revision": revision])
            _ = try await finishedYearEnd()
        }
        try await postCorrections()
    }

    /// The ids of the gifts that the year end has listed on their donors' statements.
    var giftsOnStatements: Set<String> {
        let listed = entries.values.filter { entry in
            let gift = entry.payment
            return gift.isValidGift && gift.kept > 0 && gift.day.year == Self.taxYear && !entry.hasLostDonor
        }
        return today.year > Self.taxYear ? Set(listed.map(\.id)) : []
    }

    private func finishedYearEnd() async throws -> ReadJSON {
        for _ in 0..<10 {
            try await runJobsAndReadMail()
            let state = try await get("/year-end?year=\(Self.taxYear)").json
            if state["status"].string == "finished" { return state }
        }
        throw Failure("the year end does not finish")
    }

    private func postCorrections() async throws {
        for letter in try await items("/document-corrections") {
            let number = letter["number"].plain
            try await send(.post, "/document-corrections/\(number)/done")
            documents.notified[number] = documents.recipients[number]
        }
        try await readMail()
    }

    /// A file's name has its number, except for statements and their enclosures. The register has those, and letters.
    private func readMail() async throws {
        let mails = world.sentMails(after: documents.readMails)
        documents.readMails += mails.count
        for mail in mails {
            guard let reader = donors.indices.first(where: { Self.email($0) == mail.recipient }) else { continue }
            for file in mail.content.attachedFiles {
                guard let number = Self.numbers(in: file.value("Content-Disposition")).first else { continue }
                documents.recipients[number, default: []].insert(reader)
            }
            guard mail.content.value("Gala-Notice")?.hasSuffix("-cancelled") == true else { continue }
            for number in Self.numbers(in: mail.content.value("Subject")) {
                documents.notified[number, default: []].insert(reader)
            }
        }
        for document in try await register() where document.isMailed || document.delivery != nil {
            let number = document.issuedNumber.description
            let count = document.heldBy.count
            guard documents.knownHolderCounts.updateValue(count, forKey: number) != count,
                var person = addressee(of: document)
            else { continue }
            if document.delivery != .post {
                if documents.merged.contains(person) {
                    person = documents.merged.first { Self.email($0) != nil } ?? person
                }
                if !mails.contains(where: { $0.recipient == Self.email(person) }) {
                    differences.append("\(number) counts as mailed, but \(donors[person].name) has no new mail")
                }
            }
            documents.recipients[number, default: []].insert(person)
        }
    }

    private static func numbers(in text: String?) -> [String] {
        let words = (text ?? "").split { !$0.isLetter && !$0.isNumber }
        return zip(words, words.dropFirst()).filter { $0.0 == "R" || $0.0 == "INV" }.map { "\($0)-\($1)" }
    }

    /// Reads the store, because the API takes a request for each document.
    private func register() async throws -> [Receipt] {
        let snapshot = try await world.server.platform.services.database.snapshot()
        let prefix = ReceiptKeys.register(of: try require(OrganizationID(world.organization)))
        return try await snapshot.all(Receipt.self, under: prefix).collect().map(\.record)
    }

    private func addressee(of document: Receipt) -> Int? {
        donors.indices.first { document.recipient.name?.hasSuffix(Self.lastName($0)) == true }
    }

    // MARK: Comparing

    func compareDocuments() async throws {
        try await postCorrections()
        let register = try await register()
        // A document that reaches its predecessor's holder tells them that it replaces that one.
        for document in register {
            let readers = documents.recipients[document.issuedNumber.description] ?? []
            for number in document.replaces { documents.notified[number.description, default: []].formUnion(readers) }
        }
        let inUse = register.filter { $0.isValid || !documents.holders(of: $0.issuedNumber.description).isEmpty }
        for document in inUse { checkTruth(of: document, for: addressee(of: document)) }
        let certified = inUse.filter { $0.taxForm != nil }.flatMap(\.lines)
        compare("tax receipts", certified.map { [$0.gift] }, Set(certified.map(\.gift)).map { [$0] })
        for person in donors.indices where today.year > Self.taxYear {
            let held = inUse.filter { documents.holders(of: $0.issuedNumber.description).contains(person) }
            checkYear(of: person, held.filter { $0.isValid && addressee(of: $0) == person })
        }
        try await compareInvoices()
    }

    /// Each line that certifies money must be a payment of this person, as it is now.
    private func checkTruth(of document: Receipt, for person: Int?) {
        let view = "\(document.status) \(document.kind.name) \(document.issuedNumber)"
        for line in document.lines where line.net > 0 {
            if document.kind == .tickets {
                let index = dinner.orders.firstIndex { $0.id == String(document.subject) }
                let paid = index.flatMap { charity.balance(ofOrder: $0) == 0 ? charity.orders[$0] : nil }
                let predicted: Row? = paid.map {
                    [$0.buyer, $0.price, max(0, $0.price - $0.seats * ModelCharity.seatValue)]
                }
                compare(view, [[person ?? -1, line.net, line.eligible]], predicted.map { [$0] } ?? [])
            } else {
                let gifts = entries.filter { $0.value.id == String(line.gift) }.map { charity.payments[$0.key] }
                let predicted: [Row] = gifts.filter(\.isValidGift).map { [$0.payer, $0.day, $0.kept] }
                // A replacement after an erasure has no name.
                compare(view, [[person ?? gifts.first?.payer ?? -1, line.date, line.net]], predicted)
            }
        }
    }

    /// After the year end, a donor holds a statement of all their gifts, and in America a tax receipt for each.
    private func checkYear(of person: Int, _ held: [Receipt]) {
        let predicted: [Row] = gifts(of: person).filter { $0.day.year == Self.taxYear && $0.kept > 0 }
            .map { [$0.day, $0.kept] }
        let erased = Set(entries.values.filter(\.hasLostDonor).compactMap { UInt64($0.id) })
        for kind in isBritish ? [Receipt.Kind.statement] : [.statement, .offlineGift] {
            let lines = held.filter { $0.kind == kind }.flatMap(\.lines)
                .filter { $0.date.year == Self.taxYear && $0.net > 0 && !erased.contains($0.gift) }
            compare("\(kind.name) held by \(donors[person].name)", lines.map { [$0.date, $0.net] }, predicted)
        }
    }

    private func compareInvoices() async throws {
        let invoices = try await items("/ticket-invoices")
        let predicted = zip(dinner.orders, charity.orders).filter { $1.hasInvoice && $1.price > 0 }
        compare(
            "invoices",
            invoices.filter { $0["status"].string == "valid" }.map { $0.cells("reservationId", "total") },
            predicted.map { [$0.id, $1.price] }
        )
        let outdated = invoices.filter { $0["status"].string != "valid" }.map { $0["number"].plain }
        compare("held, outdated invoices", outdated.filter { !documents.holders(of: $0).isEmpty }.map { [$0] }, [])
    }
}
