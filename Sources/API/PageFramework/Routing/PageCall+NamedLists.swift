package import APIRequestHandling
package import APISiteServices

/// Paging on a page with several lists. `?list=` names the one that the cursor belongs to; the others start over.
extension PageCall {
    package func page(ofList name: String, limit: Int) throws(Problem) -> PageRequest {
        query["list"] == name ? try page(limit: limit) : PageRequest(limit: limit)
    }

    /// The URL points to the list's heading, whose id is `NAME-title`.
    package func next<Item>(_ page: Page<Item>, ofList name: String) -> String? {
        next(page).map { "\($0)&list=\(name)#\(name)-title" }
    }
}
