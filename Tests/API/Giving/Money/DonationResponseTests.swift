import Domain
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIGiving
@testable import APIRequestHandling

/// The fast encoder and the schema must produce the same donation response.
@Suite struct DonationResponseTests {
    /// Encodes a stored donation, because only the domain can construct one.
    private struct StoredDonation: Record {
        var legs = 1
        var isAnonymous = false
        var message: String?
        var refunded: Int64?
        var status: UInt64?
        var unknownFields = UnknownFields()

        init() {}

        init(from reader: inout RecordReader) throws(RecordError) { throw RecordError("is only written") }

        func write(to writer: inout RecordWriter) {
            writer.id(1, DonationID(7_209_164_718_215_168))
            writer.id(2, UserID(5))
            writer.text(3, "USD")
            writer.records(4, (1...UInt64(legs)).map { Leg(number: $0, refunded: refunded) })
            writer.flag(5, isAnonymous ? true : nil)
            writer.text(6, message)
            writer.number(7, status)
        }

        struct Leg: Record {
            let number: UInt64
            let refunded: Int64?
            var unknownFields = UnknownFields()

            init(number: UInt64, refunded: Int64?) {
                self.number = number
                self.refunded = refunded
            }

            init(from reader: inout RecordReader) throws(RecordError) { throw RecordError("is only written") }

            func write(to writer: inout RecordWriter) {
                writer.id(1, TransferID(100 + number))
                writer.id(2, EventID(200 + number))
                writer.signed(3, Int64(1_250 * number))
                writer.signed(4, refunded)
            }
        }

        /// Checks that the response matches the schema's, and returns whether the fast encoder wrote it.
        func isPlain() throws -> Bool {
            let made = try Donation(encoded: encoded)
            let bySchema = Array(DonationSchemas.donation.text(RecordResponse(made)).readableBytesView)
            expectEqual(DonationSchemas.answer(made).content, bySchema)
            expectEqual(DonationSchemas.answer(made).status, status == nil ? 201 : 202)
            return DonationSchemas.plainText(made) != nil
        }
    }

    @Test func bothEncodersProduceTheSameResponse() throws {
        var given = StoredDonation()
        for legs in 1...3 {
            given.legs = legs
            for message in [nil, "Hello", "é", "", "a/b"] {
                given.message = message
                given.isAnonymous.toggle()
                expect(try given.isPlain())
            }
        }
        for message in ["\"", "\\", "a\nb", "\u{2028}", "\u{7F}"] {
            given.message = message
            expect(try !given.isPlain())
        }
        given.message = nil
        given.refunded = 5
        expect(try !given.isPlain())
        given.refunded = nil
        given.status = 1
        expect(try !given.isPlain())
    }
}
