package import APIRequestHandling
package import APISiteServices
import DomainQueries
import HTTPTypes
package import Hummingbird
import KVStore
import NIOCore

/// A CSV download whose rows are read one page at a time: gifts, donors, receipts, promises or a Gift Aid claim. The
/// route or page that creates it decides who may read the rows.
///
/// The pages are read after the status 200 has been sent, so a read that fails for good cuts the download short.
package struct DonorExport: Sendable {
    /// The number of attempts to read a page, a second apart, so that a download survives a change of leader.
    private static let attempts = 20
    /// The approximate memory for one page of rows and its records.
    private static let reservedBytes = 1 << 20

    private let name: String
    private let header: [String]
    /// Creates the reader of one download, which may keep a cache within the budget.
    private let makeReader: @Sendable (MemoryBudget) -> Reader

    /// Returns the rows after a cursor, which is nil for the first page. A nil cell is empty.
    package typealias Reader = @Sendable ([UInt8]?) async throws -> Page<[String?]>

    package init(name: String, header: [String], read: @escaping Reader) {
        self.name = name
        self.header = header
        makeReader = { _ in read }
    }

    package init(gifts: @escaping DonorLists.GiftExport) {
        name = "gifts"
        header = [
            "Date", "Cause", "Name", "Email", "Postal address", "Amount", "Refunded", "Charged back", "Net", "Currency",
            "Method", "Status", "Anonymous", "Recurring", "Agreed to be contacted", "Message", "Tribute", "Reference",
            "Gift ID", "Donor ID", "Event ID", "Covered fee", "Gateway fee", "Returns", "Receipt number", "Gateway ID",
            "Donation ID", "Payment ID", "Gift Aid", "Value received", "No tax receipt",
        ]
        makeReader = { budget in
            let read = gifts { budget.reserveForCache($0) }
            return { try await read($0).map(Self.row) }
        }
    }

    package init(donors: @escaping DonorLists.Export<DonorSummary>) {
        name = "donors"
        header = [
            "Name", "Email", "Postal address", "Agreed to be contacted", "Gifts", "Given", "Currency",
            "Given in other currencies", "Last gift", "Recurring", "Kind", "Donor ID", "First name", "Last name",
            "Company",
        ]
        makeReader = { _ in { try await donors($0).map(Self.row) } }
    }

    private static func row(_ gift: ReceivedGift) -> [String?] {
        func text(_ amount: Int64) -> String { Money(amount, gift.money.currency).decimal }
        let donor = gift.donor
        let terms = gift.terms
        let consent = donor.map { word($0.allowsContact) }
        let returns = gift.returns.map { "\($0.date) \($0.kind.rawValue) \(text($0.amount))" }.joined(separator: "; ")
        let receipt = gift.receiptNumber.map { id(UInt64($0)) ?? $0 }
        return [
            gift.date.description, gift.cause, donor?.name, donor?.email, donor?.address,
            text(gift.money.amount), text(gift.refunded), text(gift.chargedBack), text(gift.net.amount),
            gift.money.currency.code, gift.exactMethod, status(gift), word(gift.isAnonymous), gift.recurring?.name,
            consent, gift.message, gift.tribute, gift.reference,
            id(gift.id), id(donor?.id), id(gift.event.rawValue),
            text(gift.coveredFee), gift.fee.map(text), returns, receipt, gift.gatewayID,
            id(gift.donation?.rawValue), id(gift.payment?.rawValue),
            word(gift.hasGiftAid), text(terms.valueReceived), word(!terms.isDeductible),
        ]
    }

    private static func row(_ row: DonorSummary) -> [String?] {
        let donor = row.donor
        let sums = row.given.all
        var cells: [String?] = [donor.name, donor.email, donor.address, word(donor.allowsContact), "\(row.giftCount)"]
        cells += [sums.first?.decimal ?? "0", sums.first?.currency.code]
        cells.append(sums.dropFirst().map { "\($0.decimal) \($0.currency)" }.joined(separator: " + "))
        cells += [row.lastGift?.description, row.recurring?.name, donor.kind.rawValue, id(donor.id)]
        cells += [row.whole.details.firstName, row.whole.details.lastName, word(row.whole.details.isCompany)]
        return cells
    }

    private static func status(_ gift: ReceivedGift) -> String {
        if gift.isVoid { return "void" }
        if gift.chargedBack > 0 { return "charged back" }
        return gift.refunded == 0 ? "received" : gift.net.amount == 0 ? "refunded" : "partly refunded"
    }

    private static func word(_ flag: Bool) -> String { flag ? "yes" : "no" }

    /// Prefixes an id with `#`, because a spreadsheet would round a bare number of 19 digits.
    private static func id(_ number: UInt64?) -> String? {
        guard let number else { return nil }
        return ByteWriter.text { bytes in
            bytes.append("#")
            bytes.append(decimal: number)
        }
    }

    package func response(within budget: MemoryBudget) throws -> Response {
        let reservation = try budget.reserve(responseBytes: Self.reservedBytes)
        let headers: HTTPFields = [
            .contentType: "text/csv; charset=utf-8", .cacheControl: "no-store", .xContentTypeOptions: "nosniff",
            .contentDisposition: "attachment; filename=\"\(name).csv\"",
        ]
        let body = ResponseBody { writer in
            let read = makeReader(budget)
            var rest = ByteBuffer(bytes: SpreadsheetRow.byteOrderMark + SpreadsheetRow.bytes(header))
            var cursor: [UInt8]?
            repeat {
                let page = try await page(after: cursor, read)
                for row in page.items { rest.writeBytes(SpreadsheetRow.bytes(row)) }
                while rest.readableBytes > 0,
                    let chunk = rest.readSlice(length: min(ResponseBody.partBytes, rest.readableBytes))
                {
                    try await writer.write(chunk)
                }
                rest = ByteBuffer()
                cursor = page.next
            } while cursor != nil
            try await writer.finish(nil)
            withExtendedLifetime(reservation) {}
        }
        return Response(status: .ok, headers: headers, body: body)
    }

    private func page(after cursor: [UInt8]?, _ read: Reader) async throws -> Page<[String?]> {
        for _ in 1..<Self.attempts {
            do {
                return try await read(cursor)
            } catch TransactionError.noLeader, TransactionError.overloaded, TransactionError.unknown {
                try await Task.sleep(for: .seconds(1))
            }
        }
        return try await read(cursor)
    }
}

extension Reply where Result == DonorExport {
    package static var donorExport: Reply {
        let file = ResponseDescription(
            status: 200,
            about: "A CSV file in UTF-8.",
            schema: .string(),
            mediaType: "text/csv"
        )
        return Reply([file]) { export, context in try export.response(within: context.budget) }
    }
}
