import TestAssertions
import Testing

extension APIResponse {
    func requiredID() throws -> String { try require(json["id"].string, "\(text)") }
}
