/// `ServiceGroup` logs its services at the debug level. Without a description, it reflects on every route and schema,
/// which writes megabytes and delays the start.
extension HTTPService: CustomStringConvertible {
    public var description: String { "HTTPService" }
}
