import HTTPTypes
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct SeatingTests {
    private static let tables = #"{"tables": [{"number": 1, "size": 10}, {"number": 2, "size": 8}]}"#

    @Test func aMoveLeavesOneSeatAndARefundFreesIt() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.buy(scene.table, as: scene.base.visit())
            func seated() async throws -> [String] {
                let tables = try await scene.get(scene.event + "/seating")["tables"].array ?? []
                return tables.map { "\($0["seated"].int ?? -1)" + ($0["overfull"] == .bool(true) ? "!" : "") }
            }
            try await scene.must(.post, scene.event + "/tables", Self.tables)
            try await scene.must(.put, scene.event + "/parties/\(party.id)/table", #"{"table": 2}"#)
            try await expectEqual(seated(), ["0", "10!"])
            let moves = party.tickets.prefix(2).map { #"{"ticketId": "\#($0)", "table": 1}"# }.joined(separator: ", ")
            let unknown = #"{"seats": [\#(moves), {"ticketId": "\#(party.tickets[2])", "table": 3}]}"#
            try await expectEqual(scene.send(.post, scene.event + "/seats", unknown).status, 422)
            try await expectEqual(seated(), ["0", "10!"])
            try await scene.must(.post, scene.event + "/seats", #"{"seats": [\#(moves)]}"#)
            try await expectEqual(seated(), ["2", "8"])
            try await expectEqual(scene.send(.delete, scene.event + "/tables/1").code, "table-in-use")
            try await scene.must(.post, party.path + "/refunds", "{}")
            try await scene.must(.delete, scene.event + "/tables/1")
            try await expectEqual(seated(), ["0"])
        }
    }

    @Test func aPaddleThatHasPromisedIsNeverGivenToAnotherParty() async throws {
        try await DinnerScene.run { scene in
            let zoe = try await scene.add("Zoe", scene.seat)
            let abe = try await scene.add("Abe", scene.seat)
            for _ in 0..<2 {
                let parties = try await scene.must(.post, scene.event + "/paddles", "{}").json["parties"].array
                expectEqual(parties?.map { $0["paddle"].int }, [101, 102])
                expectEqual(parties?.first?["name"].string, "Abe")
            }
            try await scene.must(.post, scene.event + "/commitments", #"{"paddle": 101, "amount": 100}"#)
            for number in [7, 8] {
                try await scene.must(.put, scene.event + "/parties/\(abe.id)/paddle", #"{"paddle": \#(number)}"#)
            }
            try await scene.must(.put, scene.event + "/parties/\(zoe.id)/paddle", #"{"paddle": 7}"#)
            try await expectEqual(
                scene.send(.put, scene.event + "/parties/\(zoe.id)/paddle", #"{"paddle": 101}"#).code,
                "paddle-taken"
            )
            try await expectEqual(
                scene.send(.post, scene.event + "/commitments", #"{"paddle": 101, "amount": 500}"#).status,
                422
            )
        }
    }

    @Test func theDoorAndTheListsShowTheTable() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Sam <Speaker>", scene.seat)
            try await scene.must(.post, scene.event + "/tables", Self.tables)
            try await scene.must(.put, scene.event + "/parties/\(party.id)/table", #"{"table": 2}"#)
            try await scene.must(.post, scene.event + "/paddles", "{}")
            let code = try require(try await scene.get("/v1/tickets/\(party.tickets[0])")["code"].string)
            let door = try await scene.browser(scene.clerk)
            let scanned = try await door.send(
                door.open("/events/\(scene.id)/door").form(),
                ["code": code, "gate": "A"]
            )
            expectContains(scanned.text, "Table 2")
            let office = try await scene.browser()
            let lists = "/organize/\(scene.id)/seating/lists?by="
            expect(try await office.open(lists + "name").text.contains("<Speaker>, Sam 2 101"))
            expect(try await office.open(lists + "table").text.contains("Table 2 Guest Party Paddle Sam <Speaker>"))
            expect(try await office.open(lists + "meal").text.contains("Table 2: 1 guest"))
            expect(try await scene.must(.get, scene.event + "/guests/export").text.contains(",2,101,Sam,"))
        }
    }
}
