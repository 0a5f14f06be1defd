import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// What a member has set running stops when they are blocked or removed, or the organization is hidden.
@Suite struct EndedRightsTests {
    /// Nil is the control, in which no right ends.
    private static let endings: [Grant.Ending?] = [nil, .block, .removal, .hiding]

    /// Grant `organizer-messages` ends with: block, removal, hiding.
    /// Grant `team-invitations` ends with: block, removal, hiding.
    @Test(arguments: endings) func queuedMessagesAndInvitationsStop(ending: Grant.Ending?) async throws {
        try await CharityScene.run { scene in
            let carl = try await scene.addOwner("carl")
            try await scene.moderate(scene.uri + "/approve")
            try await scene.recordGift(sendsReceipt: false)
            let thanks = #"{"audience": "donors", "subject": "Thanks", "text": "Pay here."}"#
            let message = try await scene.create(scene.uri + "/messages", thanks, as: carl)
            let token = try await scene.invite("berta", as: "owner", by: carl)
            try await scene.end(ending, for: carl)

            try await expectEqual(scene.mails("message-to-donors", to: "grace").count, (ending == nil ? 1 : 0))
            try await expectEqual(scene.mails("team-invitation", to: "berta").count, (ending == nil ? 1 : 0))
            let status = try await scene.get(scene.uri + "/messages/\(message)").json["status"].string
            expectEqual(status, ending == nil ? "sent" : "stopped")
            try await expectEqual(scene.accept(token, as: scene.client.user("berta")), (ending == nil ? 200 : 410))
        }
    }

    @Test(arguments: endings) func aTokenThatAnotherOwnerHasReadEndsWithTheirRight(ending: Grant.Ending?) async throws {
        try await CharityScene.run { scene in
            let carl = try await scene.addOwner("carl")
            let berta = try await scene.client.user("berta")
            let mailed = try await scene.invite("berta", as: "owner", by: scene.owner)
            let list = try await scene.get(scene.uri + "/invitations", as: carl)
            let page = try await scene.browser(carl).open("/organizations/\(scene.organization)/team")
            let read = try require(list.json["items"].array?.first?["token"].string)
            expectNotContains(list.text, mailed)
            expectNotContains(page.html, mailed)
            expectContains(page.html, read)
            try await scene.end(ending, for: carl)

            for suffix in ["", "-\(scene.owner.id)"] {
                try await expectEqual(scene.accept(read.replacing("-\(carl.id)", with: suffix), as: berta), 410)
            }
            try await expectEqual(scene.accept(read, as: berta), (ending == nil ? 200 : 410))
            try await expectEqual(scene.accept(mailed, as: berta), (ending == .block || ending == .removal ? 200 : 410))
        }
    }

    /// Grant `order-payment-links` ends with: block, removal, hiding.
    @Test(arguments: endings) func aQueuedLinkToPayForTicketsStops(ending: Grant.Ending?) async throws {
        try await CharityScene.run(sandbox: SandboxWorld()) { scene in
            let carl = try await scene.addOwner("carl")
            let event = "/v1/events/\(scene.event)"
            let seat = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 5000}"#)
            let order =
                #"{"ticketTypeId": "\#(seat)", "name": "Grace", "email": "grace@example.org", "payment": "link"}"#
            try await scene.create(event + "/staff-orders", order, as: carl)
            try await scene.end(ending, for: carl)
            try await expectEqual(scene.mails("order-payment-requested", to: "grace").count, (ending == nil ? 1 : 0))
        }
    }

    /// Grant `commitment-mails` ends with: block, hiding.
    @Test(arguments: [nil, Grant.Ending.block, .hiding]) func requestsToPayACommitmentStop(
        ending: Grant.Ending?
    ) async throws {
        try await CharityScene.run(sandbox: SandboxWorld()) { scene in
            let berta = try await scene.client.user("berta")
            let event = "/v1/events/\(scene.event)"
            let seat = try await scene.create(event + "/ticket-types", #"{"name": "Seat", "price": 0}"#)
            let places = #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(seat)", "quantity": 1}]}"#
            try await scene.create("/v1/reservations", places, as: berta)
            try await requireComparison(scene.post(event + "/paddles", "{}").status, ==, 200)
            try await scene.create(event + "/commitments", #"{"paddle": 101, "amount": 5000}"#)
            try await scene.end(ending, for: berta)
            try await scene.runJobs(after: .seconds(3_601))
            try await expectEqual(scene.mails("commitments-due", to: "berta").count, (ending == nil ? 1 : 0))
        }
    }

    /// Grant `roles` ends with: block, removal.
    /// Grant `webhooks` ends with: block, removal.
    /// Grant `owner-notices` ends with: block, removal.
    /// Grant `income-digests` ends with: block, removal.
    @Test(arguments: endings.dropLast()) func aFormerOwnerLearnsNothingNew(ending: Grant.Ending?) async throws {
        try await CharityScene.run { scene in
            let carl = try await scene.addOwner("carl")
            try await scene.put("/profile", CharityScene.profile)
            try await scene.create(scene.uri + "/webhooks", #"{"url": "https://example.org/carl"}"#, as: carl)
            try await scene.runJobs()
            try await scene.end(ending, for: carl)
            try await scene.give(100, as: scene.client.user("berta"))
            let account = #"{"bankAccount": "DE89370400440532013000"}"#
            try await expectEqual(scene.client.send(.put, scene.uri + "/bank-account", body: account).status, 200)

            for notice in ["new-gifts", "bank-account-changed"] {
                try await expectEqual(scene.mails(notice, to: "carl").count, (ending == nil ? 1 : 0), "\(notice)")
            }
            expectEqual(scene.webhookRequests > 0, ending == nil)
        }
    }

    /// Grant `offline-receipts` ends with: hiding.
    /// Grant `statement-mailings` ends with: hiding.
    @Test(arguments: [nil, Grant.Ending.hiding]) func aHiddenOrganizationMailsNoDocuments(
        ending: Grant.Ending?
    ) async throws {
        try await CharityScene.run { scene in
            try await scene.moderate(scene.uri + "/approve")
            try await scene.recordGift(sendsReceipt: true)
            try await expectEqual(scene.post(scene.uri + "/statement-mailings", #"{"year": 2024}"#).status, 202)
            try await scene.end(ending, for: scene.owner)
            for _ in 0..<2 { try await scene.runJobs(after: .seconds(2)) }
            for notice in ["offline-gift-receipt", "yearly-statement"] {
                try await expectEqual(scene.mails(notice, to: "grace").count, (ending == nil ? 1 : 0), "\(notice)")
            }
        }
    }

    /// Grant `statement-mailings` ends with: block, removal.
    @Test(arguments: endings, [false, true]) func aStatementMailingEndsWithItsAuthorsRight(
        ending: Grant.Ending?,
        isYearEnd: Bool
    ) async throws {
        try await CharityScene.run { scene in
            let carl = try await scene.addOwner("carl")
            try await scene.moderate(scene.uri + "/approve")
            try await scene.recordGift(sendsReceipt: false)
            let (path, task) = isYearEnd ? ("/year-end", #", "task": "issue""#) : ("/statement-mailings", "")
            let begun = try await scene.post(scene.uri + path, #"{"year": 2024\#(task)}"#, as: carl)
            expectEqual(begun.status, 202)
            try await scene.end(ending, for: carl)
            for _ in 0..<2 { try await scene.runJobs(after: .seconds(2)) }
            try await expectEqual(scene.mails("yearly-statement", to: "grace").count, (ending == nil ? 1 : 0))
        }
    }

    @Test func aHiddenOrganizationIsToldThatItCannotMailAReceipt() async throws {
        try await DonorScene.run { scene async throws in
            try await expectComparison(scene.client.send(.post, scene.root + "/hide").status, <, 300)
            let donor = #", "donor": {"name": "Grace", "email": "grace@example.org"}"#
            try await expectEqual(scene.record(1, donor + #", "sendReceipt": true"#).code, "organization-hidden")
            try await expectEqual(scene.record(2, donor).status, 201)
            try await expectEqual(scene.items("/gifts").count, 1)
        }
    }

    /// Grant `organization-pages` ends with: block, hiding.
    @Test(arguments: [nil, Grant.Ending.block, .hiding]) func aSuspendedOrganizationHasNoPublicPage(
        ending: Grant.Ending?
    ) async throws {
        try await CharityScene.run { scene in
            try await scene.put("/profile", #"{"slug": "river", "terms": "Pay here."}"#)
            // An owner who never accepted does not keep it running.
            try await scene.put("/members/\(scene.client.user("berta").id)", #"{"role": "owner"}"#)
            try await scene.end(ending, for: scene.owner)
            for address in ["/o/river", "/o/river/terms", scene.uri + "/profile"] {
                let status = try await Browser(scene.client.client).open(address).status
                expectEqual(status, ending == nil ? 200 : 404, "\(address)")
            }
        }
    }

    /// Grant `public-events` ends with: hiding.
    @Test func hidingAnOrganizationHidesAllItsEventsUntilItIsShown() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let details = #"{"name": "More", "currency": "USD", "organizationId": "\#(scene.organization)"}"#
            func listed() async throws -> Int? {
                try await scene.get("/v1/events", as: berta).json["items"].array?.count
            }
            for _ in 0..<10 { try await scene.create("/v1/events", details) }
            try await scene.moderate("/v1/events/\(scene.create("/v1/events", details))/hide")
            for _ in 0..<2 { try await scene.moderate(scene.uri + "/hide") }
            try await expectEqual(scene.notifications("organization-hidden", of: scene.owner).count, 1)
            try await scene.create("/v1/events", details)
            try await scene.moderate("/v1/events/\(scene.event)/show")
            try await expectEqual(listed(), 0)
            let hidden = try await scene.client.send(.get, "/v1/moderation/hidden-organizations").json["items"].array
            expectEqual(hidden?.map { $0["organizationId"].string }, [scene.organization])
            let invitee = #"{"email": "ada@example.org", "role": "member"}"#
            try await expectEqual(scene.post(scene.uri + "/invitations", invitee).code, "organization-hidden")

            try await scene.moderate(scene.uri + "/show")
            try await expectEqual(scene.notifications("organization-shown", of: scene.owner).count, 1)
            try await expectEqual(listed(), 12)
            try await scene.give(100, as: berta)
        }
    }

    @Test func theConsoleHidesAPersonalOrganization() async throws {
        try await SiteScene.run { site async throws in
            try await expectEqual(site.admin("/v1/organizations/5/hide"), 404)
            let admin = try await site.browser("admin", "secret")
            let page = try await admin.open("/console/moderation/organizations?q=\(site.olga.id)")
            expectContains(try await admin.send(page.form(), ["step": "hide"]).text, "Personal organization of olga")
            try await site.runJobs()
            try await expectEqual(site.give().status, 422)
            try await expectEqual(site.reserve(as: site.dora).status, 422)
        }
    }

    /// Grant `ticket-announcements` ends with: hiding.
    @Test func aHiddenEventMailsNoTicketHolderUntilItIsShown() async throws {
        try await SiteScene.run { site async throws in
            let event = "/v1/events/\(site.event)"
            let organization = "/v1/organizations/\(site.olga.id)"
            let present = #", "complimentary": true, "userId": "\#(site.dora.id)""#
            try await expectEqual(site.reserve(as: site.olga, more: present).status, 201)
            try await expectEqual(site.admin(organization + "/approve"), 204)
            let version = try await site.client.send(.post, event + "/hide").headers[.eTag]
            let moved = try await site.client.send(
                .patch,
                event,
                as: site.olga,
                ifMatch: version,
                body: #"{"location": "Pier"}"#
            )
            expectEqual(moved.status, 200)
            let message = #"{"audience": "ticket-holders", "eventId": "\#(site.event)", "subject": "A", "text": "B"}"#
            expectContains(try await site.post(organization + "/messages", message, as: site.olga).text, "hidden-event")
            expectContains(try await site.reserve(as: site.olga, more: present).text, "hidden-event")
            let before = try await site.notifications(of: site.dora)
            expectNotContains(before, "event-moved")

            try await expectEqual(site.admin(event + "/show"), 200)
            site.server.backend.advance(by: .seconds(601))
            try await expectEqual(site.notifications(of: site.dora), ["event-moved"] + before)
        }
    }

    /// Grant `exported-events` ends with: removal.
    @Test(arguments: [nil, Grant.Ending.removal]) func anExportHasNothingWrittenAfterARemoval(
        ending: Grant.Ending?
    ) async throws {
        try await CharityScene.run { scene in
            let carl = try await scene.addOwner("carl")
            let draft = #"{"name": "A", "currency": "USD", "draft": true, "organizationId": "\#(scene.organization)"}"#
            let id = try await scene.create("/v1/events", draft, as: carl)
            try await scene.end(ending, for: carl)
            let version = try await scene.get("/v1/events/\(id)").headers[.eTag]
            _ = try await scene.client.send(
                .patch,
                "/v1/events/\(id)",
                as: scene.owner,
                ifMatch: version,
                body: #"{"name": "Merger"}"#
            )
            let export = try await scene.get("/v1/users/me/export", as: carl).text
            expectContains(export, id)
            expectEqual(export.contains("Merger"), ending == nil)
        }
    }

    @Test func anOwnerWhoIsReplacedAtOnceIsToldOfBothSteps() async throws {
        try await CharityScene.run { scene in
            let carl = try await scene.client.user("carl")
            try await scene.put("/members/\(carl.id)", #"{"role": "owner"}"#)
            try await expectEqual(
                scene.client.send(.delete, scene.uri + "/members/\(scene.owner.id)", as: carl).status,
                204
            )
            for name in ["amelie", "carl"] {
                for notice in ["owner-added", "owner-removed"] {
                    try await expectEqual(scene.mails(notice, to: name).count, 1, "\(notice) to \(name)")
                }
            }
        }
    }

    @Test func onlyAMemberWhoHadAcceptedIsToldOfTheirRemoval() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let carl = try await scene.client.user("carl")
            try await expectEqual(scene.accept(scene.invite("carl", as: "member", by: scene.owner), as: carl), 200)
            try await scene.put("/members/\(berta.id)", #"{"role": "manager"}"#)
            for user in [berta, carl] { try await scene.end(.removal, for: user) }
            try await expectEqual(scene.mails("role-ended", to: "carl").count, 1)
            expectEmpty(try await scene.mails("role-ended", to: "berta"))
        }
    }
}

extension CharityScene {
    fileprivate func moderate(_ uri: String) async throws {
        try await requireComparison(client.send(.post, uri).status, <, 300)
    }

    fileprivate func end(_ ending: Grant.Ending?, for user: TestUser) async throws {
        switch ending {
        case .block: try await moderate("/v1/users/\(user.id)/block")
        case .hiding: try await moderate(uri + "/hide")
        case .removal:
            try await requireComparison(client.send(.delete, uri + "/members/\(user.id)", as: owner).status, ==, 204)
        case .recovery:
            try await requireComparison(client.send(.delete, "/v1/users/\(user.id)/sessions").status, ==, 204)
        case nil: break
        }
    }

    fileprivate func invite(_ name: String, as role: String, by user: TestUser) async throws -> String {
        let body = #"{"email": "\#(name)@example.org", "role": "\#(role)"}"#
        return try require(try await post(uri + "/invitations", body, as: user).json["token"].string)
    }

    fileprivate func accept(_ token: String, as user: TestUser) async throws -> Int {
        try await post("/v1/users/me/memberships", #"{"token": "\#(token)"}"#, as: user).status
    }

    fileprivate func addOwner(_ name: String) async throws -> TestUser {
        let user = try await client.user(name)
        try await requireComparison(accept(invite(name, as: "owner", by: owner), as: user), ==, 200)
        return user
    }

    fileprivate func recordGift(sendsReceipt: Bool) async throws {
        let gift = """
            {"eventId": "\(event)", "amount": 1, "date": "2024-05-01", "method": "cash", "sendReceipt": \(sendsReceipt), \
            "donor": {"name": "Grace", "email": "grace@example.org", "allowContact": true}}
            """
        try await create(uri + "/offline-gifts", gift)
    }
}
