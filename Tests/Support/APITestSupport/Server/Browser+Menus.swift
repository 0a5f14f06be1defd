extension Browser.Window {
    /// Returns the links of the `nav` element with this label.
    func menu(_ label: String) -> [(text: String, address: String)] {
        let navs = html.matches(of: #/<nav[^>]* aria-label="([^"]*)">(.*?)</nav>/#.dotMatchesNewlines())
        let links = navs.first { $0.1 == label }?.2.matches(of: #/<a [^>]*?href="([^"]*)"[^>]*>(?:<bdi>)?([^<&]*)/#)
        return (links ?? []).map { (String($0.2), Browser.unescaped(String($0.1))) }
    }

    func entries(of label: String) -> [String] { menu(label).map(\.text) }
}
