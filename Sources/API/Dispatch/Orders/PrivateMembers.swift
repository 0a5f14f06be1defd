internal import APIKit
internal import APIPlatform
internal import KVStore
internal import NIOCore

extension FeatureLevel {
    /// Every node fills the placeholders of a stored response. An earlier one would replay them as they are.
    fileprivate static let privateMembers: FeatureLevel = 7
}

/// The members of a response that are not stored under an idempotency key.
///
/// A stored response outlives its caller's access, and the erasure of the other people in it. It therefore holds
/// placeholders, and a replay gets the values that its caller may read at that time. The same step overwrites the
/// values that earlier releases have stored.
struct PrivateMembers<View: Sendable>: Sendable {
    let schema: ResponseSchema<View>
    /// By JSON pointer.
    let placeholders: [String: JSONInput]
    /// Reads the subject of a stored response as a caller sees it now. May throw `not-found`.
    let read: @Sendable (_ stored: JSONInput, Actor, Platform) async throws -> View?

    /// Returns the response to store.
    func recorded(_ view: View, status: Int = 201, location: String? = nil) -> RecordedResponse {
        filling(schema.recorded(view, status: status, location: location), from: nil)
    }

    /// Runs an operation, and returns its result with the private members. Only a replay needs another read.
    ///
    /// - Parameter record: Builds the response with ``recorded(_:status:location:)``.
    func run(
        for actor: Actor,
        _ platform: Platform,
        storing record: @escaping (View) -> RecordedResponse,
        _ operation: (_ answer: @escaping (View) -> RecordedResponse) async throws -> IdempotentResult
    ) async throws -> IdempotentResult {
        let storesPlaceholders = platform.services.database.level >= .privateMembers
        var view: View?
        let result = try await operation { answered in
            view = answered
            return storesPlaceholders ? record(answered) : filling(record(answered), from: answered)
        }
        guard case .answered(let stored) = result.conclusion else { return result }
        if result.isReplay || view == nil {
            // Any other error would tell the caller that the request had no effect.
            do { view = try await subject(of: stored, for: actor, platform) } catch { throw TransactionError.unknown }
        }
        return IdempotentResult(.answered(filling(stored, from: view)), isReplay: result.isReplay, at: result.at)
    }

    func disclosing(_ stored: RecordedResponse, to actor: Actor, _ platform: Platform) async throws -> RecordedResponse
    {
        filling(stored, from: try await subject(of: stored, for: actor, platform))
    }

    private func subject(of stored: RecordedResponse, for actor: Actor, _ platform: Platform) async throws -> View? {
        do {
            return try await read(JSONParser.parse(ByteBuffer(bytes: stored.content)), actor, platform)
        } catch let error as DomainError where error.kind == .absent || error.kind == .forbidden {
            return nil
        }
    }

    private func filling(_ response: RecordedResponse, from view: View?) -> RecordedResponse {
        // Both texts come from the schema. One that cannot be parsed discloses nothing.
        let body = (try? JSONParser.parse(ByteBuffer(bytes: response.content))) ?? .null
        let source = view.flatMap { try? JSONParser.parse(schema.text($0)) }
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

extension JSONInput {
    fileprivate func value(of name: String) -> JSONInput? {
        guard case .object(let members) = self else { return nil }
        return members.first { $0.name == name }?.value
    }

    /// Returns an id in a stored response.
    func storedID<ID: Identifier>(_ name: String) throws(TransactionError) -> ID {
        guard case .string(let text)? = value(of: name), let number = UInt64(text) else {
            throw .unreadable("a stored response has no \(name)")
        }
        return ID(number)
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
