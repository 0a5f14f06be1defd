import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// Limits the recurring gifts that a guest can list and change to those that the guest's pass opens.
extension PageCall {
    func recurringGifts(_ platform: Platform, limit: Int) async throws -> Page<Stored<RecurringGift>> {
        let gifts = platform.recurringGifts
        var found: [Stored<RecurringGift>] = []
        guard let pass = context.caller?.guest, pass.scope != .address else {
            return try await platform.guests.keeping(gifts.list(of: user(), page(limit: limit)), openTo: user())
        }
        switch pass.scope {
        case .visit:
            found = try await ListCursor { try await gifts.list(of: pass.user, $0) }.collect()
                .filter { $0.record.gift.guest?.visit == pass.mark.visit }
        case .object(let object) where object.kind == .recurringGift:
            let id = RecurringGiftID(object.id)
            let snapshot = try await platform.services.database.snapshot()
            if let gift = try await snapshot.recurringGift(id, of: pass.user), try await snapshot.opens(pass, object),
                gift.record.status != .ended, gift.record.status != .declined,
                let part = gift.record.without(try await platform.guests.withheldEvents(of: id, from: pass))
            {
                found = [Stored(part, version: gift.version)]
            }
        case .object, .address: break
        }
        // The page has no cursor, because a cursor would reveal that the email address has more gifts.
        return Page(items: found, places: found.map { _ in [] }, next: nil)
    }

    /// Returns the caller's access to the recurring gift in the page's path.
    func ownGifts(_ platform: Platform) throws -> OwnRecurringGifts {
        platform.ownRecurringGifts(of: try user(), openTo: context.caller?.guest)
    }

    /// Returns the caller's access to a recurring gift that a form names.
    ///
    /// - Throws: 404 if a guest's pass does not open it.
    func ownGifts(including id: RecurringGiftID, _ platform: Platform) async throws -> OwnRecurringGifts {
        let object = GuestObject(.recurringGift, id.rawValue)
        let snapshot = try await platform.services.database.snapshot()
        if let pass = context.caller?.guest {
            guard try await snapshot.opens(pass, object) else { throw Problem.notFound() }
            return platform.ownRecurringGifts(of: pass.user, openTo: pass)
        }
        for pass in try await snapshot.guestPasses(of: user()) where try await snapshot.opens(pass, object) {
            return platform.ownRecurringGifts(of: pass.user, openTo: pass)
        }
        return try ownGifts(platform)
    }
}
