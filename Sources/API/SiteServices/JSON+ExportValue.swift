package import APIRequestHandling

extension JSON {
    package init(_ value: ExportValue) {
        switch value {
        case .null: self = .null
        case .flag(let flag): self = .bool(flag)
        case .integer(let number): self = .int(Int(number))
        case .number(let text): self = .number(text)
        case .text(let text): self = .string(text)
        case .list(let values): self = .array(values.map(JSON.init))
        case .object(let members): self = .object(members.map { ($0.name, JSON($0.value)) })
        }
    }
}
