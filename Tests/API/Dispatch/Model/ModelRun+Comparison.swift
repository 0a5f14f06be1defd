import Domain
import Foundation
import HTTPTypes

@testable import APISiteServices
@testable import APITestSupport

extension ModelRun {
    private func compare<Value: Equatable>(_ name: String, _ found: Value, _ expected: Value) {
        if found != expected { report("\(name): found \(found), expected \(expected)") }
    }

    /// A missing amount counts as 0.
    private func compareSums(_ name: String, _ found: [(String?, Int?)], _ expected: [String: Int]) {
        let sums = Dictionary(found.map { ($0 ?? "", $1 ?? 0) }, uniquingKeysWith: +)
        compare(name, sums.filter { $0.value != 0 }, expected.filter { $0.value != 0 })
    }

    private func amounts(in bill: ReadJSON) -> [String: Int]? {
        let names = ModelBill().members.keys
        return bill.object?.filter { names.contains($0.key) }.compactMapValues(\.int)
    }

    private func list(_ path: String, as person: ModelPerson? = nil) async throws -> [ReadJSON] {
        try await send(.get, path + "?limit=1000", as: person)["items"].array ?? []
    }

    // MARK: Notices

    /// Reads the inbox directly, because a request for each person and step would be most of a run's cost.
    func newNotices(of person: ModelPerson) async throws -> [Inbox.Item] {
        guard let user = UserID(person.user.id) else { return [] }
        let inbox = platform.notifications.inbox
        let last = lastNotices[person.name]
        let page = try await inbox.list(of: user, PageRequest(limit: person.notices.count + 1))
        lastNotices[person.name] = page.items.first?.id
        return Array(page.items.prefix { $0.id != last })
    }

    func compareNotices() async throws {
        for person in site.people where !person.isErased {
            let found = try await newNotices(of: person)
            let expected = person.notices
            person.notices = []
            compare("the notices of \(person.name)", found.map(\.kind).sorted(), expected.map(\.kind).sorted())
            for notice in expected {
                guard let amount = notice.amount else { continue }
                let decimal = String(format: "%d.%02d", amount / 100, amount % 100)
                let texts = found.filter { $0.kind == notice.kind }.map { "\($0.title) \($0.text)" }
                let numbers = texts.flatMap { $0.split { !$0.isNumber && $0 != "." } }
                if numbers.contains(where: { $0.hasPrefix(decimal) }) { continue }
                report("\(person.name) reads \(texts), expected \(decimal)")
            }
        }
    }

    // MARK: Figures

    func compareFigures() async throws {
        try await settle(seconds: 10)
        try compare("reconciliation", await platform.reconciliation.run().differences.map { "\($0)" }, [])
        try await settle(seconds: 10)
        let taxes = try await list("/v1/dispatch/order-tax")
        for seller in site.sellers {
            try await compareBooks(of: seller)
            try await compareReport(of: seller)
            try await compareInvoices(of: seller)
            try compareTax("the seller's", await list(seller.path + "/order-tax", as: seller.owner), of: seller)
            compareTax("the admin's", taxes.filter { $0["organizationId"].string == seller.id }, of: seller)
        }
        for person in site.people where !person.isErased { try await compareMoney(of: person) }
        for (path, export) in closedMonths { try compare(path, await api.get(path, as: api.mia).text, export) }
    }

    private func compareBooks(of seller: ModelSeller) async throws {
        let year = site.month.prefix(4)
        let books = try await send(.get, "\(seller.path)/books?from=\(year)-01-01&to=\(year)-12-31", as: seller.owner)
        let balances = (books["accounts"].array ?? []).map { ($0["account"].string, $0["closing"].int) }
        compareSums("the books of \(seller.id)", balances, site.books(of: seller))
    }

    private func compareTax(_ whose: String, _ rows: [ReadJSON], of seller: ModelSeller) {
        let amounts = rows.map { ($0["month"].string, $0["amount"].int) }
        compareSums("\(whose) view of the tax of \(seller.id)", amounts, seller.tax)
    }

    private func compareReport(of seller: ModelSeller) async throws {
        let expected = site.orders.filter { $0.seller === seller }.map(\.reportRow)
        let columns = expected.first?.keys.sorted() ?? ["id"]
        let query = "select \(columns.joined(separator: ", ")), at from orders order by at"
        let body = #"{"organizationId": "\#(seller.id)", "query": "\#(query)"}"#
        let rows = try await send(.post, "/v1/queries", body, as: seller.owner)["rows"].array ?? []
        compare("the number of orders of \(seller.id)", rows.count, expected.count)
        for (row, order) in zip(rows, expected) {
            for (index, column) in columns.enumerated() {
                compare("column \(column) of order \(order["id"]?.string ?? "")", row[index], order[column])
            }
        }
    }

    private func compareInvoices(of seller: ModelSeller) async throws {
        let documents = try await list(seller.path + "/invoices", as: seller.owner).reversed()
        compare("the invoices of \(seller.id)", documents.map { $0["kind"].string }, seller.documents.map(\.kind))
        for (index, (found, expected)) in zip(documents, seller.documents).enumerated() {
            let name = "\(expected.kind) \(index + 1) of \(seller.id)"
            compare(name, found["number"].string.flatMap { Int($0.suffix(6)) }, index + 1)
            compare(name, found["orderId"].string, expected.order)
            compare(name, amounts(in: found["bill"]), expected.bill.members)
        }
    }

    private func compareMoney(of person: ModelPerson) async throws {
        let wallet = try await send(.get, "/v1/wallet", as: person)["balances"][0]
        compare("the wallet of \(person.name)", wallet["amount"].int ?? 0, person.wallet)
        guard site.orders.contains(where: { $0.associate === person }) else { return }
        let balance = try await send(.get, "/v1/associates/me", as: person)["balances"][0]
        compare("the balance of \(person.name)", balance["amount"].int ?? 0, person.balance)
        let entries = try await list("/v1/associates/me/entries", as: person).map {
            (order: $0["orderId"].string, amount: $0["amount"].int)
        }
        let sum = entries.compactMap(\.amount).reduce(0, +)
        compare("the entries of \(person.name)", sum, person.balance + person.held)
        compareSums("the earnings of \(person.name)", entries.filter { $0.order != nil }, site.earnings(of: person))
        for order in site.orders where order.associate === person {
            let found = try await send(.get, order.path, as: person)
            compare("the net bill of order \(order.id)", amounts(in: found["netBill"]), order.net?.members)
            compare("the settlement of order \(order.id)", found["payment"]["settlement"].string, order.settlement)
        }
    }
}
