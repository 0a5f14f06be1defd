import APIPageFramework
import APISiteServices
import DomainDispatch
import DomainPositions

/// Where the parties of an ongoing order are, for the templates `order-whereabouts` and `order-map`.
struct OrderWhereabouts: Sendable {
    let summary: String
    /// A warning if the helper's position was typed or is inaccurate.
    let caveat: String?
    let age: String?
    /// For the helper, a sentence about where the requester is.
    let other: String?
    let map: OrderMap

    /// Returns nil unless the reader is a party and the order has not ended. Nobody else sees positions. The
    /// requester's position is shown only while they are at the order's place.
    init?(_ view: OrderView, _ positions: Positions) {
        let order = view.order
        guard view.role != .manager, order.endedAt == nil, let place = order.details.place else { return nil }
        let helper = order.sharedPosition(of: order.associate, positions)
        let requester = order.sharedPosition(of: order.requester, positions)
        let located = helper.flatMap { Presence($0, at: place) == .unconfirmed ? nil : $0 }
        let isHelper = view.role == .associate
        map = OrderMap(
            place,
            helper: located.map { (isHelper ? tr("You") : view.associate.name, $0.point) },
            requester: requester.map { (isHelper ? view.requester.name : tr("You"), $0.point) }
        )
        let offset = requester.map { OrderMap.offset(of: $0.point, from: place) }
        other = isHelper ? offset.map { tr("\(view.requester.name) is \($0).") } : nil
        summary = Self.summary(of: located?.point, from: place, view)
        caveat = helper.flatMap(Self.caveat)
        // In steps of ten seconds, so that a phone that reports every five does not change the page each time.
        let seconds = helper.map { $0.ageSeconds(at: positions.now) / 10 * 10 }
        age = seconds.map { $0 == 0 ? tr("Position from just now") : tr("Position from \($0) seconds ago") }
    }

    private static func summary(of helper: GeoPoint?, from place: GeoPoint, _ view: OrderView) -> String {
        let isHelper = view.role == .associate
        let name = view.associate.name
        guard let helper else {
            return isHelper ? tr("We do not know where you are.") : tr("We do not know where \(name) is at the moment.")
        }
        let meters = helper.distanceMeters(to: place)
        if meters < 25 { return isHelper ? tr("You are at the location.") : tr("\(name) is at the location.") }
        let duration = DispatchText.duration(minutes: TrackedPosition.minutes(toTravel: meters))
        let way =
            isHelper
            ? "\(DispatchText.distance(meters)) \(OrderMap.direction(from: helper, to: place))"
            : OrderMap.offset(of: helper, from: place)
        return tr("About \(duration) away: \(way).")
    }

    private static func caveat(of position: UserPosition) -> String? {
        if position.isAccurate { return nil }
        if position.isTyped { return tr("The position was typed, not measured.") }
        let accuracy = DispatchText.distance(Double(position.accuracyMeters))
        return tr("The position is only accurate to \(accuracy).")
    }

    var fragments: [(name: String, markup: String)] {
        [
            ("whereabouts", PageTemplates.render("order-whereabouts", self)),
            ("map", PageTemplates.render("order-map", map)),
        ]
    }
}
