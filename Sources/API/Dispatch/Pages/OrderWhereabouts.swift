internal import APIFrame
internal import APIPlatform
internal import DomainDispatch
internal import DomainPositions

/// Where the parties of an ongoing order are, for the templates `order-whereabouts` and `order-map`.
struct OrderWhereabouts: Sendable {
    let summary: String
    let age: String?
    let other: String?
    let map: OrderMap

    /// Returns nil unless the reader is a party and the order has not ended. Nobody else sees positions.
    init?(_ view: OrderView, _ positions: Positions) {
        let order = view.order
        guard view.role != .manager, order.endedAt == nil, let place = order.details.place else { return nil }
        let helper = NamedUser.acting(order.associate).disclose(positions.position(of:))
        let requester = NamedUser.acting(order.requester).disclose(positions.position(of:))
        let isHelper = view.role == .associate
        map = OrderMap(
            place,
            helper: helper.map { (isHelper ? "You" : view.associate.name, $0.point) },
            requester: requester.map { (isHelper ? view.requester.name : "You", $0.point) }
        )
        other =
            isHelper
            ? requester.map { "\(view.requester.name) is \(OrderMap.offset(of: $0.point, from: place))." } : nil
        guard let helper else {
            summary =
                isHelper
                ? "We do not know where you are." : "We do not know where \(view.associate.name) is at the moment."
            age = nil
            return
        }
        let meters = helper.point.distanceMeters(to: place)
        let minutes = "About \(DispatchText.duration(minutes: TrackedPosition.minutes(toTravel: meters))) away"
        summary =
            if meters < 25 {
                isHelper ? "You are at the location." : "\(view.associate.name) is at the location."
            } else if isHelper {
                "\(minutes): \(DispatchText.distance(meters)) to the \(OrderMap.direction(from: helper.point, to: place))."
            } else {
                "\(minutes): \(OrderMap.offset(of: helper.point, from: place))."
            }
        // In steps of ten seconds, so that a phone that reports every five does not change the page each time.
        let seconds = helper.ageSeconds(at: positions.now) / 10 * 10
        age = seconds == 0 ? "Position from just now" : "Position from \(seconds) seconds ago"
    }

    var fragments: [(name: String, markup: String)] {
        [
            ("whereabouts", PageTemplates.render("order-whereabouts", self)),
            ("map", PageTemplates.render("order-map", map)),
        ]
    }
}
