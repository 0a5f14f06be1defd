package import Domain

extension TableCatalog {
    /// Returns the name of the table that contains a key.
    package func name(of key: [UInt8]) -> String {
        (try? KeyReader(key)).flatMap { position(of: $0) }.map { declarations[$0].name } ?? "undeclared"
    }
}
