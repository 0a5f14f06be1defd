extension GuestFields {
    /// Returns the checksums by which a node of feature level 6 finds the changed fields, during a rolling upgrade.
    /// Without them, that node would accept the form and save nothing. Each is the FNV-1a of a stored text.
    static func releasedChecksums(of fields: [Field]) -> String {
        let checksums = fields.map { field in
            let text = field.stored ?? ""
            let hash = text.utf8.reduce(UInt32(0x811C_9DC5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
            return field.name + "." + (text.isEmpty ? "" : String(hash, radix: 36))
        }
        return checksums.joined(separator: " ")
    }
}
