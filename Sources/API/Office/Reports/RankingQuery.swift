/// The ready-made rankings that the lists of donors and gifts link to. They are queries, because an index for each sort
/// order would slow down every gift.
enum RankingQuery: String {
    case topDonors = "top-donors"
    case lapsedDonors = "lapsed-donors"
    case donorsByName = "donors-by-name"
    case largestGifts = "largest-gifts"

    var text: String {
        switch self {
        case .topDonors: Self.donors(orderedBy: "currency, given desc")
        case .lapsedDonors: Self.donors(orderedBy: "lastGift")
        case .donorsByName: Self.donors(orderedBy: "donor")
        case .largestGifts:
            """
            select donor, net, currency, date, event
            from all_gifts
            where at >= :from and at < :to
            order by currency, net desc
            limit 1000
            """
        }
    }

    private static func donors(orderedBy order: String) -> String {
        """
        select donor, sum(net) as given, currency, count(*) as gifts, max(date) as lastGift
        from all_gifts
        where donorId is not null and at >= :from and at < :to
        group by donorId, donor, currency
        order by \(order)
        """
    }
}
