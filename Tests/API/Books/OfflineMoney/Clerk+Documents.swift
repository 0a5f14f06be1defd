import Domain
import HTTPTypes
import KVStore
import Testing

@testable import APIPlatform
@testable import APITestSupport
@testable import DomainCharities
@testable import DomainCore

/// The receipts, statements and invoices that have reached people, by number.
struct HeldDocuments {
    var holders: [String: Int] = [:]
    /// Those whose holder has been told that they are cancelled.
    var withdrawn: Set<String> = []
    var readMails = 0
    /// People who are merged by mistake. The first with an email address gets the mail of all.
    var merged: [Int] = []

    func holder(of number: String) -> Int? { withdrawn.contains(number) ? nil : holders[number] }
}

/// Follows mail and letters, and compares what each payer holds with the model.
extension Clerk {
    private static let taxYear = 2030

    func runJobs() async throws {
        try await world.runJobs(after: .seconds(2))
        try await readMail()
    }

    func runYearEnd() async throws {
        guard today.year > Self.taxYear else { return }
        try await send(.post, "/year-end", ["year": Self.taxYear, "task": "issue"])
        let issued = try await finishedYearEnd()
        if issued["letters"].int != 0 {
            let revision = issued["revision"].int ?? 0
            try await send(.post, "/year-end", ["year": Self.taxYear, "task": "confirm-post", "revision": revision])
            _ = try await finishedYearEnd()
        }
        try await postCorrections()
    }

    private func finishedYearEnd() async throws -> ReadJSON {
        for _ in 0..<10 {
            try await runJobs()
            let state = try await get("/year-end?year=\(Self.taxYear)").json
            if state["status"].string == "finished" { return state }
        }
        throw Failure("the year end does not finish")
    }

    private func postCorrections() async throws {
        for letter in try await items("/document-corrections") {
            let number = letter["number"].plain
            try await send(.post, "/document-corrections/\(number)/done")
            documents.withdrawn.insert(number)
            if let replacement = letter["replacement"].string {
                documents.holders[replacement] = documents.holders[number]
            }
        }
    }

    /// A file's name has its number, except for statements and their enclosures. The register has those, and letters.
    private func readMail() async throws {
        let mails = world.sentMails(after: documents.readMails)
        documents.readMails += mails.count
        var cancellations: [(number: String, reader: Int)] = []
        for mail in mails {
            guard let reader = donors.indices.first(where: { Self.email($0) == mail.recipient }) else { continue }
            for file in mail.content.attachedFiles {
                guard let number = Self.number(in: file.value("Content-Disposition")) else { continue }
                documents.holders[number] = documents.holders[number] ?? reader
            }
            if mail.content.value("Gala-Notice")?.hasSuffix("-cancelled") == true,
                let number = Self.number(in: mail.content.value("Subject"))
            {
                cancellations.append((number, reader))
            }
        }
        for document in try await register() where document.isMailed || document.delivery != nil {
            let number = document.issuedNumber.description
            guard documents.holders[number] == nil, var person = addressee(of: document) else { continue }
            if documents.merged.contains(person) {
                person = documents.merged.first { Self.email($0) != nil } ?? documents.merged[0]
            }
            if document.delivery != .post, !mails.contains(where: { $0.recipient == Self.email(person) }) {
                differences.append("\(number) counts as mailed, but \(donors[person].name) has no new mail")
            }
            documents.holders[number] = person
        }
        for (number, reader) in cancellations where documents.holders[number] == reader {
            documents.withdrawn.insert(number)
        }
    }

    private static func number(in text: String?) -> String? {
        let words = (text ?? "").split { !$0.isLetter && !$0.isNumber }
        return zip(words, words.dropFirst()).first { $0.0 == "R" || $0.0 == "INV" }.map { "\($0)-\($1)" }
    }

    /// Reads the store, because the API takes a request for each document.
    private func register() async throws -> [Receipt] {
        let snapshot = try await world.server.platform.services.database.snapshot()
        let prefix = ReceiptKeys.register(of: try #require(OrganizationID(world.organization)))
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
            guard let holder = documents.holders[document.issuedNumber.description] else { continue }
            documents.withdrawn.formUnion(
                document.replaces.map(\.description).filter { documents.holders[$0] == holder }
            )
        }
        let held = register.filter { documents.holder(of: $0.issuedNumber.description) != nil }
        for document in register where document.isValid { checkTruth(of: document, for: addressee(of: document)) }
        for document in held { checkTruth(of: document, for: documents.holder(of: document.issuedNumber.description)) }
        let certified = register.filter { $0.taxForm != nil && ($0.isValid || held.contains($0)) }.flatMap(\.lines)
        compare("tax receipts", certified.map { [$0.gift] }, Set(certified.map(\.gift)).map { [$0] })
        for person in donors.indices where today.year > Self.taxYear {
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
        compare("outdated invoices that are held", outdated.filter { documents.holder(of: $0) != nil }.map { [$0] }, [])
    }
}
