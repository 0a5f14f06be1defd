/// The current account page. The layout draws the navigation.
struct AccountNav: Sendable {
    enum Page { case gifts, statements }

    let current: Page
}
