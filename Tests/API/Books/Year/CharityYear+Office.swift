import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// What the staff enter and correct.
extension CharityYear {
    /// Often in a closed month.
    private func pastDate() -> String { day.adding(days: -number(in: 0..<60)).description }

    // MARK: Cheques

    func recordCheque(from donor: Int?) async throws {
        let item = YearModel.Item(
            gross: newAmount(),
            cause: number(in: causes.indices),
            method: donor == nil ? "cash" : "cheque",
            date: pastDate(),
            donor: donor
        )
        var body = #""eventId": "\#(causes[item.cause].id)", "amount": \#(item.gross), "#
        body += #""date": "\#(item.date)", "method": "\#(item.method)""#
        if let donor, let address = people[donor].address {
            body += #", "donor": {"name": "\#(people[donor].name)", "address": "\#(address)"}"#
        } else if let donor {
            body += #", "contactId": "\#(donorID(donor))""#
        }
        try await scene.create(scene.uri + "/offline-gifts", "{\(body)}")
        try await record(item)
    }

    var undeposited: [Int] {
        model.items.indices.filter {
            model.items[$0].asset == "undeposited" && !model.items[$0].isVoid && !deposited.contains($0)
        }
    }

    func deposit() async throws -> Bool {
        let chosen = undeposited.prefix(2)
        if chosen.isEmpty { return false }
        try await requireComparison(scene.deposit(chosen.map { ids[$0] }, on: today).status, ==, 201)
        deposited.formUnion(chosen)
        let amount = chosen.map { model.items[$0] }.sum(\.gross)
        model.book(amount, as: "deposit", debit: "bank", credit: "undeposited", on: today)
        return true
    }

    func void() async throws -> Bool {
        guard let index = pickItem(where: { $0.asset == "undeposited" }) else { return false }
        try await scene.void(ids[index])
        model.void(index, bouncedOn: deposited.contains(index) ? today : nil)
        return true
    }

    // MARK: Imports

    /// Imports a gift of a known contact, and one of a new contact, who gets a statement at once.
    func importFile() async throws {
        let new = people.count
        people.append(Person("Ida Number\(new)", address: "\(new) Lane Hull"))
        let items = [number(in: Self.contacts), new].map {
            (
                person: people[$0],
                gift: YearModel.Item(gross: newAmount(), cause: 1, method: "other", date: pastDate(), donor: $0)
            )
        }
        let cells = items.map {
            "PAYMENT\($1.gross),\($0.name),\($0.address ?? ""),\($1.gross.dollars),\($1.date),Paid,"
        }
        imports.append((try await upload(cells + ["FAILED\(new),Nobody,1 Void Ely,77.00,\(today),Failed,"]), []))
        for (item, cells) in zip(items, cells) {
            let index = try await record(item.gift)
            imports[imports.count - 1].rows.append((index, cells))
        }
        _ = try await scene.get("/contacts/\(donorID(new))/statement?year=\(items[1].gift.date.prefix(4))")
    }

    /// Imports a file again, with a further refund.
    func updateImport() async throws -> Bool {
        guard let rows = pick(imports)?.rows, let index = pick(rows)?.item else { return false }
        model.deduct(number(in: 1..<400), as: "refunds", from: [index], by: \.gross, on: model.items[index].date)
        _ = try await upload(rows.map { $0.cells + model.items[$0.item].refunded.dollars })
        return true
    }

    func undoImport() async throws -> Bool {
        guard let index = pick(imports.indices) else { return false }
        let (id, rows) = imports.remove(at: index)
        try await scene.create("/v1/imports/\(id)/undo")
        let kept = try await scene.client.send(.get, "/v1/imports/\(id)", as: scene.tess).json["kept"].array ?? []
        for row in rows where !kept.contains(where: { $0["id"].string == ids[row.item] }) { model.void(row.item) }
        return true
    }

    private func upload(_ rows: [String]) async throws -> String {
        let file = (["Transaction ID,Name,Address,Amount,Date,Status,Refund Amount"] + rows).joined(separator: "\n")
        let id = try await scene.create(scene.uri + "/imports?eventId=\(causes[1].id)", file)
        try await scene.json(
            .patch,
            "/v1/imports/\(id)",
            #"{"otherAnswers": {"probablyKnown": "book", "replacing": "replace"}}"#
        )
        try await scene.create("/v1/imports/\(id)/confirm")
        return id
    }

    // MARK: Donors and names

    func merge() async throws -> Bool {
        let kept = number(in: Self.regulars)
        let other = number(in: Self.regulars)
        guard model.root(kept) != model.root(other) else { return false }
        try await post("/donors/\(donorID(kept))/merge", naming: other)
        model.mergedInto[model.root(other)] = model.root(kept)
        return true
    }

    func separate() async throws -> Bool {
        guard let person = pick(model.mergedInto.keys.sorted()) else { return false }
        try await post("/donors/\(donorID(model.root(person)))/separate", naming: person)
        model.mergedInto[person] = nil
        return true
    }

    func move() async throws -> Bool {
        let person = number(in: Self.regulars)
        guard let index = pickItem(where: { $0.donor != nil && $0.donor.map(model.root) != model.root(person) }) else {
            return false
        }
        try await post("/gifts/\(ids[index])/move", naming: person)
        model.items[index].donor = person
        return true
    }

    func renameDonor() async throws {
        let person = model.root(number(in: Self.regulars))
        people[person].name += " Jr"
        try await send(.patch, scene.uri + "/donors/\(donorID(person))", #"{"name": "\#(people[person].name)"}"#)
    }

    func renameCause() async throws {
        let cause = number(in: causes.indices)
        causes[cause].name += " II"
        let path = "/v1/events/\(causes[cause].id)"
        try await send(.patch, path, #"{"name": "\#(causes[cause].name)"}"#, ifMatch: send(.get, path).headers[.eTag])
    }

    private func post(_ path: String, naming person: Int) async throws {
        try await scene.create(scene.uri + path, #"{"donorId": "\#(donorID(person))"}"#)
    }
}
