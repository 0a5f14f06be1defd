import APIRequestHandling
import APISiteServices
import NIOCore

/// The members of a response that are not stored under an idempotency key.
///
/// A stored response outlives its caller's access, and the erasure of the other people in it. It therefore holds
/// placeholders, and a replay gets the values that its caller may read at that time. The same step overwrites the
/// values that were stored below level 7.
///
/// Rewriting stored responses when access ends would not work, because they are keyed by their caller, and access ends
/// in many ways. Nor can a replay return the order's current state: a retry must get the status and the amounts of its
/// own commit.
struct PrivateMembers<View: Sendable>: Sendable {
    let schema: ResponseSchema<View>
    /// The value that is stored in place of each private member, by JSON pointer.
    let placeholders: [String: JSONInput]

    /// Returns the response to store.
    func recorded(_ view: View, status: Int = 201, location: String? = nil) -> RecordedResponse {
        filling(schema.recorded(view, status: status, location: location), from: nil)
    }

    /// Runs an operation, and returns its result with the private members. A replay keeps its placeholders, which
    /// ``rule(reading:itemWithSame:)`` fills.
    ///
    /// - Parameter record: Builds the response with ``recorded(_:status:location:)``.
    func run(
        storing record: @escaping (View) -> RecordedResponse,
        _ operation: (_ answer: @escaping (View) -> RecordedResponse) async throws -> IdempotentResult
    ) async throws -> IdempotentResult {
        var view: View?
        let result = try await operation { answered in
            view = answered
            return record(answered)
        }
        guard case .answered(let stored) = result.conclusion else { return result }
        guard !result.isReplay, let view else {
            return IdempotentResult(result.conclusion, isReplay: true, at: result.at)
        }
        return IdempotentResult(.answered(filling(stored, from: json(view))), isReplay: false, at: result.at)
    }

    /// Returns the rule that fills a stored response from a resource.
    ///
    /// - Parameter member: If the resource is a list, the member that identifies the item with the values.
    func rule(reading resource: StoredResponseRule.Resource, itemWithSame member: String? = nil) -> StoredResponseRule {
        let fill: StoredResponseRule.Revision = { stored, body, resource in
            guard let member, case .array(let items)? = resource.value(of: "items") else {
                return filling(stored, from: resource)
            }
            return filling(stored, from: items.first { $0.value(of: member) == body.value(of: member) })
        }
        return StoredResponseRule(schema.schema, revise: fill) { _ in resource }
    }

    private func json(_ view: View) -> JSONInput? { try? JSONParser.parse(schema.text(view)) }

    private func filling(_ response: RecordedResponse, from source: JSONInput?) -> RecordedResponse {
        // The text comes from the schema. If it cannot be parsed, nothing is disclosed.
        let body = (try? JSONParser.parse(ByteBuffer(bytes: response.content))) ?? .null
        let filled = JSON(filling(body, at: "", from: source))
        return RecordedResponse(filled, status: response.status, location: response.location)
    }

    private func filling(_ value: JSONInput, at pointer: String, from source: JSONInput?) -> JSONInput {
        if let placeholder = placeholders[pointer] { return source ?? placeholder }
        guard case .object(let members) = value else { return value }
        return .object(
            members.map { member in
                let filled = filling(
                    member.value,
                    at: "\(pointer)/\(member.name)",
                    from: source?.value(of: member.name)
                )
                return JSONInput.Member(name: member.name, value: filled)
            }
        )
    }
}

extension JSON {
    fileprivate init(_ input: JSONInput) {
        self =
            switch input {
            case .null: .null
            case .bool(let value): .bool(value)
            case .integer(let number): .int(Int(number))
            case .otherNumber(let text): .number(text)
            case .string(let text): .string(text)
            case .array(let elements): .array(elements.map { JSON($0) })
            case .object(let members): .object(members.map { ($0.name, JSON($0.value)) })
            }
    }
}
