import APIRequestHandling
import DomainAnalytics
import KVStore

enum AnalyticsSchemas {
    private static let aboutSnapshot = "The snapshot timestamp, for use in `?at=`."
    private static let aboutSold = "Tickets that take a place. A returned ticket does not, unless it was used."

    static let dashboard = ResponseSchema<OrganizationDashboard>(
        "Dashboard",
        [
            .member("at", .timestamp, aboutSnapshot) { $0.at },
            .member("events", .list(of: figures), "All events, newest first.") { $0.events },
        ]
    )

    private static let figures = ResponseSchema<EventFigures>(
        "DashboardEvent",
        [
            .id("id") { $0.id },
            .text("name") { $0.name },
            .member("raised", .money, "Online gifts, less refunds and chargebacks.") { $0.raised },
            .member("offline", .money, "Gifts received outside the platform.") { $0.offline },
            .member("total", .money, "`raised` plus `offline`: the amount that the pages show.") { $0.combined },
            .integer("totalGifts", "The number of online and offline gifts.") { $0.combinedGifts },
            .integer("gifts", "The number of online gifts.") { $0.gifts },
            .member("totalSales", .money, "Ticket money by all methods, less what went back.") { $0.sales },
            .integer("sold", aboutSold) { $0.sold },
            .integer("used", "Tickets that were checked in.") { $0.used },
            .integer("available", .orNull, "Places that can be reserved; null if unlimited.") { $0.available },
            .integer("openRefunds", "Refunds that await the gateway's decision.") { $0.openRefunds },
        ]
    )

    static let analytics = ResponseSchema<EventAnalytics>(
        "EventAnalytics",
        [
            .member("at", .timestamp, aboutSnapshot) { $0.activity.at },
            .member("days", .list(of: day), "The days with activity, oldest first.") { $0.activity.days },
            .member("attendance", attendance) { $0.activity },
            .member("ages", .list(of: ages), "Online donors who are not anonymous, and ticket holders.") { $0.ages },
        ]
    )

    private static let day = ResponseSchema<EventActivity.Day>(
        "AnalyticsDay",
        about: "A day in the organization's time zone, or UTC. Refunds and disputes are deducted on their own day.",
        [
            .member("day", .date) { $0.date },
            .integer("gifts") { $0.gifts },
            .member("raised", .money, "Online gifts, less refunds and chargebacks.") { $0.raised },
            .member("offline", .money, "Gifts received outside the platform.") { $0.offline },
            .member("total", .money, "`raised` plus `offline`: the amount that the pages show.") { $0.combined },
            .integer("totalGifts", "The number of online and offline gifts.") { $0.combinedGifts },
            .integer("tickets", "Tickets of that day that still take a place.") { $0.tickets },
            .member("sales", .money, "Ticket money by card and wallet.") { $0.sales },
            .member("totalSales", .money, "`sales` plus offline payments: the amount that the pages show.") {
                $0.combinedSales
            },
        ]
    )

    private static let attendance = ResponseSchema<EventActivity>(
        "EventAttendance",
        [
            .integer("sold", aboutSold) { $0.sold },
            .integer("used", "Tickets that were checked in.") { $0.used },
        ]
    )

    private static let ages = ResponseSchema<AgeGroup.Count>(
        "AgeGroup",
        [
            .choice("group", AgeGroup.allCases.map(\.rawValue), "`other` has the groups that are too small.") {
                $0.group.rawValue
            },
            .integer("people", "Rounded down to a multiple of 5.") { Int64($0.people) },
        ]
    )
}
