import HTTPTypes

@testable import API
@testable import APIRequestHandling

extension HTTPService {
    /// Every method of every API resource, including those that return 405, but without `HEAD`.
    var routes: [(method: HTTPRequest.Method, path: String)] { Self.everyMethod(of: apiPaths) }

    /// Likewise for the pages.
    var pages: [(method: HTTPRequest.Method, path: String)] { Self.everyMethod(of: pagePaths) }

    private static func everyMethod(of paths: [String]) -> [(method: HTTPRequest.Method, path: String)] {
        paths.flatMap { path in KnownMethods.all.filter { $0 != .head }.map { ($0, path) } }
    }
}
