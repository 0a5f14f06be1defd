import Domain
import HTTPTypes

@testable import APITestSupport

/// What the clerk has recorded about a person.
struct DonorCard {
    var name: String
    var id: String?
    /// Whether the record has their addresses and any declaration. One from a bank statement has only a name.
    var isComplete = false
}

extension Clerk {
    /// The others get letters.
    static func email(_ person: Int) -> String? { person.isMultiple(of: 2) ? "person\(person)@example.org" : nil }

    /// Another donor has this person's name, and never gives.
    static let namesake = 2

    static func address(_ person: Int) -> String { "\(person + 1) Mill Lane" }

    static func paysTax(_ person: Int) -> Bool { person != 3 }

    /// Records the donor if they are new.
    func donorID(_ person: Int) async throws -> String {
        if let id = donors[person].id { return id }
        let id = try await send(.post, "/contacts", details(of: person))["id"].plain
        donors[person].id = id
        try await declare(person, id)
        return id
    }

    func completeDonors() async throws {
        for (person, card) in donors.enumerated() where !card.isComplete {
            guard let id = card.id else { continue }
            try await send(.patch, "/donors/\(id)", details(of: person))
            try await declare(person, id)
        }
    }

    /// The bank keeps the old name.
    func renameDonor() async throws {
        let person = dice.number(in: ModelCharity.otherDonors)
        guard let id = donors[person].id else { return }
        donors[person].name = "Kim " + Self.lastName(person)
        try await send(.patch, "/donors/\(id)", ["name": donors[person].name])
    }

    /// Merges two people, works on, and separates them again.
    func mergeByMistake() async throws {
        let pair = dice.shuffled(ModelCharity.otherDonors)
        let kept = try await donorID(pair[0])
        let other = try await donorID(pair[1])
        try await completeDonors()
        try await runJobsAndReadMail()
        try await send(.post, "/donors/\(kept)/merge", ["donorId": other])
        documents.merged = [pair[0], pair[1]]
        charity.receive(dice.number(in: 2_000...30_000), from: pair[1], for: .gift(.roof), by: .cheque)
        try await settle([charity.payments.count - 1])
        if dice.oneIn(2) { try await workOnBacklog() }
        if dice.oneIn(4) { try await claimGiftAid() }
        if dice.oneIn(4) { try await runYearEnd() }
        try await runJobsAndReadMail()
        try await send(.post, "/donors/\(kept)/separate", ["donorId": other])
        documents.merged = []
    }

    /// Their gifts stay without a donor. With a later gift, they are a new donor.
    func eraseDonor() async throws {
        let person = dice.number(in: ModelCharity.otherDonors)
        guard let id = donors[person].id else { return }
        try await runJobsAndReadMail()
        for record in try await get("/donors/\(id)/profile").json["records"].elements.reversed() {
            try await send(.delete, "/contacts/\(record["id"].plain)")
        }
        donors[person] = DonorCard(name: ModelCharity.names[person])
        for (index, entry) in entries where entry.payment.payer == person { entries[index]?.hasLostDonor = true }
        for index in duplicates.indices where duplicates[index].payment.payer == person {
            duplicates[index].hasLostDonor = true
        }
    }

    /// HMRC pays, or is repaid, on the same day.
    func claimGiftAid() async throws {
        guard isBritish, try await !get("/gift-aid/next-claim").json["gifts"].elements.isEmpty else { return }
        let claim = try await send(.post, "/gift-aid/claims")
        let tax = (claim["tax"].int ?? 0) - (claim["overclaimedTax"].int ?? 0)
        if tax == 0 { return }
        charity.settleGiftAid(tax)
        try await send(.put, "/gift-aid/claims/\(claim["id"].plain)/payment", ["date": today.description])
    }

    static func lastName(_ person: Int) -> String { String(ModelCharity.names[person].split(separator: " ")[1]) }

    private func details(of person: Int) -> [String: Any] {
        var body = ["name": donors[person].name, "address": Self.address(person)]
        body["email"] = Self.email(person)
        return body
    }

    private func declare(_ person: Int, _ id: String) async throws {
        donors[person].isComplete = true
        guard isBritish, Self.paysTax(person) else { return }
        let firstName = String(ModelCharity.names[person].prefix { $0 != " " })
        let details = [
            "firstName": firstName, "lastName": Self.lastName(person), "street": Self.address(person),
            "town": "Bath", "postalCode": "BA1 1AA",
        ]
        let body: [String: Any] = ["donorId": id, "details": details, "madeOn": "2030-01-01", "from": "2030-01-01"]
        try await send(.post, "/gift-aid/declarations", body)
    }
}
