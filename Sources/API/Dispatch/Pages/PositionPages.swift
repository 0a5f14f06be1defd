import APIPageFramework
import APIPositions
import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions
import HTTPTypes
import Hummingbird

/// Receives the positions that `position.js` sends. A page has a cookie and no bearer token, so it cannot use the API.
struct PositionPages: DispatchPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(sendingTo: "/me/position", performing: [.put("/v1/users/me/position")]) { call in
                do { try Self.report(call, to: platform.positions) } catch let rejection as FormRejection {
                    return .other(Response(status: .init(code: rejection.status)))
                }
                return .other(Response(status: .noContent))
            }
        ]
    }

    /// Reports a form's position: a typed `place`, or the browser's `latitude` and `longitude`.
    static func report(_ call: PageCall, to positions: Positions) throws {
        let report = try call.read { form -> PositionReport? in
            if let latitude = form.text("latitude"), let longitude = form.text("longitude") {
                form.put("\(latitude) \(longitude)", for: "place")
            }
            let accuracy = form.number("accuracyMeters", "Accuracy", 0...Int64(PositionLimits.maxAccuracyMeters))
            let at = form.optional("at", "Time", .time) ?? positions.deviceNow
            return form.place("place", tr("Position")).map {
                PositionReport(
                    point: $0,
                    accuracyMeters: accuracy.map { Int($0) } ?? UserPosition.typedAccuracyMeters,
                    at: at
                )
            }
        }
        if let report { try PositionRoutes.report(report, of: call.user(), to: positions) }
    }

    /// Handles the form of the partial `location-sharing`.
    static func reportTyped(_ call: PageCall, to positions: Positions) throws {
        do { try report(call, to: positions) } catch let problem as Problem where problem.status == .tooManyRequests {
            throw call.form.rejecting(
                "place",
                tr("Position"),
                tr("Your position was just updated. Please try again."),
                status: 429
            )
        }
    }
}

/// The view of the partial `location-sharing`.
struct LocationSharing: Sendable {
    /// Whether the page asks for the location at once, as it does for an associate.
    let isRequired: Bool
    let typed: LabelledField?

    static let optional = LocationSharing(isRequired: false, typed: nil)

    static func required(_ form: Form) -> LocationSharing {
        let hint = tr("Coordinates, or a link from a map. Without JavaScript it is valid for two minutes.")
        return LocationSharing(isRequired: true, typed: LabelledField("place", tr("Position"), hint: hint, in: form))
    }
}
