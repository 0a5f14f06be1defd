import APIGiving
package import APIRequestHandling
package import APISiteServices
import APISpreadsheets
import HTTPTypes
import Hummingbird
import KVStore
import PDF

/// An organization's register of receipts and statements.
package struct ReceiptRoutes: PlatformRouteGroup {
    package static let title = "Receipts"
    package static let about = """
        An organization's register has its receipts and statements, for its managers. A document never changes: a \
        correction cancels it, and issues another that cites it. `{number}` is the printed number, such as `R-000012`. \
        Anonymous gifts are not in the register.
        """
    package static let problems = [cancelled, noAddress]

    private static let cancelled = ProblemKind("receipt-cancelled", 409, "The document is cancelled.")
    private static let noAddress = ProblemKind("no-delivery-address", 409, "The donor has no e-mail address.")
    private static let after = QueryParameter<IntegerRule>(
        "after",
        .integer(0...1_000_000_000_000),
        "Selects the serial numbers above this one, such as 12 for `R-000012`."
    )
    private static let number = ["number": Schema.string()]
    fileprivate static let path = "/v1/organizations/{id}/receipts"

    private let platform: Platform
    private let printer: PDFRoutes
    private var receipts: Receipts { platform.receipts }

    package init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
        printer = PDFRoutes(services, platform)
    }

    package var routes: [Route] { reading + files + changing + settings + signature }

    private var reading: [Route] {
        [
            Route(
                .get(Self.path),
                "Lists the register: the series, highest number first, and then the numbers from before it.",
                for: .users(foreign: 403),
                reply: .page(ReceiptSchemas.summary)
            ) { call in
                try await receipts.list(of: call.id("id"), call.page, for: call.user())
            },
            Route(
                .get(Self.path + "/{number}"),
                "Returns a document with its gifts.",
                for: .users(foreign: 403),
                texts: Self.number,
                reply: .value(ReceiptSchemas.receipt)
            ) { call in
                try await receipts.receipt(call.receiptNumber(), of: call.id("id"), for: call.user())
            },
            Route(
                .get("/v1/organizations/{id}/gifts/{gift}/receipt"),
                "Returns the latest receipt of a gift that is not anonymous, and issues it if necessary.",
                for: .users(foreign: 403),
                reply: .value(ReceiptSchemas.receipt),
                problems: [.notPaid]
            ) { call in
                let gift = try call.id("gift", as: TransferID.self).rawValue
                return try await receipts.receipt(ofGift: gift, of: call.id("id"), for: call.user())
            },
        ]
    }

    private var files: [Route] {
        [
            Route(
                .printedReceipt,
                "Returns a document as it was issued. A cancelled one is marked as such.",
                for: .users(foreign: 403),
                query: [PDFRoutes.size],
                texts: Self.number,
                reply: .paper,
                problems: [PDFRoutes.noFonts]
            ) { call in
                let found = try await receipts.receipt(call.receiptNumber(), of: call.id("id"), for: call.user())
                return try await printer.print([found], call)
            },
            Route(
                .exportReceipts,
                "Exports the receipts, with the fields of prescribed forms. The activity log records it.",
                for: .users(foreign: 403),
                query: [Self.after],
                reply: .donorExport
            ) { call in
                let last = try call.parameter(Self.after).map { UInt64($0) }
                return DonorExport(
                    receipts: try await receipts.export(of: call.id("id"), after: last, for: call.user())
                )
            },
            Route(
                .reservationReceipt,
                "Returns the receipt for a sale that is paid in full. For its buyer and organizers of the event.",
                details: """
                    To find the deductible amount, the receipt subtracts each ticket's `valueReceived` from the money \
                    that has not been refunded. It does so even for a ticket that has ended, until that ticket's price \
                    has gone back.
                    """,
                for: .users(foreign: 404),
                guests: .object(.reservation),
                query: [PDFRoutes.size],
                reply: .paper,
                problems: [.notPaid, PDFRoutes.noFonts]
            ) { call in
                let sale = try await platform.registry[StaffOrders.self].sale(call.id("reservation"), for: call.user())
                let snapshot = try await platform.services.database.snapshot()
                guard let found = try await receipts.receipt(of: sale.reservation, in: snapshot) else {
                    throw DomainError(.conflict, "not-paid", "Only tickets that are paid in full have a receipt.")
                }
                return try await printer.print([found], call)
            },
        ]
    }

    private var changing: [Route] {
        [
            Route(
                .replaceReceipt,
                "Cancels a document, and returns its replacement.",
                details: """
                    The replacement has the name and address in the body, and the present details of the organization \
                    and its causes. If nothing differs, the document stays. The payer of an online gift can read the \
                    replacement.
                    """,
                for: .users(foreign: 403),
                key: .optional,
                texts: Self.number,
                body: ReceiptSchemas.correction,
                reply: .recorded(ReceiptSchemas.reference, statuses: [200]),
                problems: [Self.cancelled, PDFRoutes.tooManyGifts]
            ) { call in
                try await receipts.replace(
                    call.receiptNumber(),
                    of: call.id("id"),
                    with: call.body,
                    by: call.user(),
                    once: call.key,
                    answer: ReceiptSchemas.answer
                )
            },
            Route(
                .resendReceipt,
                "Mails a document to its donor's delivery address, without any link to the gift.",
                for: .users(foreign: 403),
                key: .optional,
                texts: Self.number,
                reply: .recorded(ReceiptSchemas.reference, statuses: [200]),
                problems: [Self.cancelled, Self.noAddress, .noMailServer, .organizationHidden, .dailyLimitReached]
            ) { call in
                let number = try call.receiptNumber()
                let user = try call.user()
                return
                    try await receipts
                    .resend(number, of: call.id("id"), by: user, once: call.key, answer: ReceiptSchemas.answer)
            },
        ]
    }

    private var settings: [Route] {
        [
            Route(
                .get("/v1/organizations/{id}/receipt-settings"),
                "Returns the country profile and the organization's texts for receipts.",
                for: .users(foreign: 403),
                reply: .value(ReceiptSchemas.settings)
            ) { call in
                try await receipts.settings(of: call.id("id"), for: call.user())
            },
            Route(
                .put("/v1/organizations/{id}/receipt-settings"),
                "Replaces the settings for future receipts. For owners.",
                details:
                    "Absent members are cleared. Those that the country requires must be present. "
                    + "Replacing or clearing `signatory` removes the signature. "
                    + "In Germany and France, issued invoices that lack an `invoiceNote` are replaced once it is set.",
                for: .users(foreign: 403),
                body: ReceiptSchemas.newSettings,
                reply: .value(ReceiptSchemas.settings),
                problems: [.waitingPeriod]
            ) { call in
                try await receipts.save(call.body, of: call.id("id"), by: call.user())
            },
        ]
    }

    @Sendable private static func pictureBytesLimit(_ call: Call<Void>) -> Int { PictureConverter.bytesLimit }

    private var signature: [Route] {
        let body = Operation.BodyDescription(bytesLimit: PictureConverter.bytesLimit, mediaType: "image/png") {
            (.string(), .string("@signature.png"))
        }
        let image = ResponseDescription(status: 200, about: "The signature.", schema: .string(), mediaType: "image/png")
        return [
            Route(
                .receiptSignature,
                "Returns the signature for future receipts. For owners.",
                for: .users(foreign: 403),
                reply: Reply<[UInt8]>([image]) { try Response(logo: $0, cacheControl: "no-store", $1.budget) }
            ) { call in
                try await receipts.signature(of: call.id("id"), for: call.user())
            },
            Route(
                .put(Endpoint.receiptSignature.path),
                "Sets the signature for future receipts. For owners.",
                details: """
                    The body is a JPEG, PNG or WebP file. Canada and France have no tax receipts without one.

                    The signature has no public URL, but anybody who holds a signed receipt can see it. An issued \
                    receipt keeps its signature, so former signatures still count against the storage quota. In Canada \
                    and France, a replacement after a refund has the present signature, and is no tax receipt if there \
                    is none.
                    """,
                for: .users(foreign: 403),
                largeBody: body,
                bytesLimit: Self.pictureBytesLimit,
                reply: .nothing,
                problems: [.storageQuotaExceeded]
            ) { call in
                try await platform.profiles.requireOwner(of: call.id("id"), Actor(user: call.user(), roles: []))
                let png = try await PictureConverter.shared.logo(bytes: call.body.bytes[...]).content
                try await receipts.setSignature(png, of: call.id("id"), by: call.user())
            },
            Route(
                .delete(Endpoint.receiptSignature.path),
                "Removes the signature from future receipts. For owners.",
                for: .users(foreign: 403),
                reply: .nothing
            ) { call in
                try await receipts.setSignature(nil, of: call.id("id"), by: call.user())
            },
        ]
    }
}

extension Call {
    fileprivate func receiptNumber() throws(Problem) -> ReceiptNumber {
        guard let number = context.parameters.get("number").flatMap(ReceiptNumber.init) else { throw .notFound() }
        return number
    }
}

extension Endpoint {
    package static let printedReceipt = Endpoint.get(ReceiptRoutes.path + "/{number}/paper")
    static let receiptSignature = Endpoint.get("/v1/organizations/{id}/receipt-signature")
    package static let exportReceipts = Endpoint.get(ReceiptRoutes.path + ".csv")
    package static let replaceReceipt = Endpoint.post(ReceiptRoutes.path + "/{number}/replace")
    package static let resendReceipt = Endpoint.post(ReceiptRoutes.path + "/{number}/resend")
    package static let reservationReceipt = Endpoint.get("/v1/reservations/{reservation}/receipt")

    package func with(_ organization: OrganizationID, _ number: ReceiptNumber) -> Endpoint {
        .post(with(organization).path.replacing("{number}", with: number.description))
    }
}
