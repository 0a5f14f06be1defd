import NIOCore
import NIOHPACK
import Raft
import TestAssertions
import Testing

@testable import EtcdGateway

@Suite struct EtcdProtobufTests {
    @Test func encodesTheExamplesOfTheSpecification() {
        let number = Answer().with(1, "a", integer: 150)
        expectEqual(number.encoded, [0x08, 0x96, 0x01])
        expectEqual(Answer().with(2, "b", text: "testing").encoded, [0x12, 0x07] + Array("testing".utf8))
        expectEqual(Answer().with(3, "c", message: number).encoded, [0x1A, 0x03, 0x08, 0x96, 0x01])
        expectEqual(Answer().with(1, "a", integer: -2).encoded, [8, 254, 255, 255, 255, 255, 255, 255, 255, 255, 1])
        expectEmpty(Answer().with(1, "a", integer: 0).with(2, "b", flag: false).encoded)
    }

    @Test func integersOfEveryLengthSurvive() throws {
        for bits in 0..<64 {
            for value: Int64 in [1 << bits, 1 << bits &- 1] {
                let body = Self.body(Answer().with(64, "a", integer: value).encoded)
                try expectEqual(body.read { try $0.integer(64, "a") }, value)
            }
        }
    }

    @Test func readsPackedAndRepeatedFields() throws {
        for filters: [UInt8] in [[0x2A, 2, 0, 1], [0x28, 0, 0x28, 1]] {
            let request = try Self.body(filters + [0x38, 4, 0x38, 5]).read { try WatchRequest(&$0) }
            expectEqual(request.filters, [.noPuts, .noDeletions])
            expectEqual(request.id, 5)
        }
    }

    @Test func refusesMalformedAndExcessiveMessages() {
        let deep = (0..<16).reduce(Answer()) { inner, _ in
            .transaction([Answer().with(4, "request_txn", message: inner)])
        }
        let long = [UInt8](repeating: 0xFF, count: 9)
        let cases: [([UInt8], String)] = [
            ([0x0A], "within a number"), ([0x0A, 2, 0], "within field 1"), ([0x0A] + long + [1], "within field 1"),
            ([0x08] + long + [2], "64 bits"), ([0, 0], "field number"), ([0x0B], "wire type 3"),
            ([0x08, 1], "must be an object"), ([0x20, 1], "field 4"), ([0x12, 4, 0x0A, 0, 0x12, 0], "at most one"),
            (deep.encoded, "messages deep"),
            (Answer.transaction(Array(repeating: Answer(), count: Message.maxFields + 1)).encoded, "too many"),
        ]
        for (bytes, text) in cases {
            let error = expectThrows(EtcdError.self) { try Self.body(bytes).read { try Conditional(&$0) } }
            expectEqual(error?.message.contains(text), true, "\(text)")
        }
    }

    @Test func mutatedRequestsAreReadOrRefused() throws {
        var random = SeededGenerator(seed: 1)
        let steps = (1...3).map {
            Answer().with($0, "request", message: .key("\($0)", "\($0)z").with(3, "", integer: -1))
        }
        let inner = Answer.transaction(steps).with(1, "compare", message: .comparison("a", modified: 1 << 60))
        let seed = Answer.transaction([Answer().with(4, "request_txn", message: inner)]).encoded
        var outcomes: Set<EtcdError.Code?> = []
        for _ in 0..<5_000 {
            var bytes = seed
            for _ in 0...Int.random(in: 0...2, using: &random) {
                let index = Int.random(in: bytes.indices, using: &random)
                switch Int.random(in: 0..<6, using: &random) {
                case 0: bytes.remove(at: index)
                case 1: bytes.insert(.random(in: 0...255, using: &random), at: index)
                default: bytes[index] ^= 1 << UInt8.random(in: 0..<8, using: &random)
                }
            }
            do {
                try Step.conditional(Self.body(bytes).read { try Conditional(&$0) }).validate()
                outcomes.insert(nil)
            } catch let error as EtcdError {
                outcomes.insert(error.code)
            }
        }
        expectEqual(outcomes, [nil, .invalidArgument, .unimplemented, .internal])
    }

    @Test func readsTimeoutsAndEscapesErrors() throws {
        try expectEqual(GRPC.timeout("4999871u"), .microseconds(4_999_871))
        try expectEqual(GRPC.timeout("99999999H"), .hours(24 * 365))
        for text in ["", "S", "5", "-5S", "123456789S"] { expectThrows(EtcdError.self) { try GRPC.timeout(text) } }
        expectEqual(GRPC.trailers(EtcdError(.internal, "5 % é\n"))["grpc-message"], ["5 %25 %C3%A9%0A"])
    }

    @Test func aStreamEndsForGoodOnlyIfTheClientRequiresALeader() {
        expectEqual(EtcdError.noLeader.endingStream(requiresLeader: true), .noLeader)
        expectEqual(EtcdError.noLeader.endingStream(requiresLeader: false), .timedOut)
        expectEqual(EtcdError.tooManyRequests.endingStream(requiresLeader: true).code, .unavailable)
    }

    private static func body(_ bytes: [UInt8]) -> Body { .protobuf(ByteBuffer(bytes: bytes)) }
}
