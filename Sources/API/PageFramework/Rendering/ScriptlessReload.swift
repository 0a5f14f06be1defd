/// Reloads a page in browsers without JavaScript, which get no live updates. The layout reads it from a view's member
/// `withoutScript`. It must not be used on pages with text fields, whose input a reload would discard.
package struct ScriptlessReload: Sendable {
    package let address: String
    package let seconds: Int

    package init(address: String, seconds: Int = 10) {
        self.address = address
        self.seconds = seconds
    }
}
