import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

@Suite struct RemainingKeyTests {
    /// Returns an admin, and the ids of their two keys. The operator has a key too.
    private static func admin(_ scene: inout StaffScene) async throws -> (person: StaffScene.Person, keys: [String]) {
        let user = try await scene.client.user("ada")
        try await scene.promote(user)
        let ada = try await scene.signIn(user)
        _ = try await scene.client.clusterKey(.backup)
        try await scene.client.createNamespace("shop")
        var keys: [String] = []
        for members in [
            #""name": "deploy", "scopes": ["cluster"]"#, #""name": "till", "namespace": "shop", "scopes": ["read"]"#,
        ] {
            keys.append(try await scene.must("POST /api-keys {\(members)}", as: ada.user))
        }
        return (ada, keys)
    }

    private static func listed(_ scene: StaffScene, of user: TestUser) async throws -> [String]? {
        try await scene.send("GET /api-keys?createdBy=\(user.id)").json["items"].array?.compactMap { $0["id"].string }
    }

    @Test(arguments: [
        #"PUT /users/ID/roles {"roles": ["donor"]}"#, "POST /users/ID/block?apiKeys=keep", "DELETE /users/ID",
    ])
    func aRemovalLinksToTheKeysAndKeepsThem(request: String) async throws {
        try await StaffScene.run { scene in
            let (ada, keys) = try await Self.admin(&scene)
            let ben = try await scene.client.user("ben")
            let link = try require(HTTPField.Name("Link"))
            let response = try await scene.send(request.replacing("ID", with: ada.user.id))
            expectEqual(response.headers[link], #"</v1/api-keys?createdBy=\#(ada.user.id)>; rel="related""#)
            try await expectEqual(Self.listed(scene, of: ada.user), keys)
            try await expectEqual(scene.send("GET /api-keys?createdBy=\(ada.user.id)", as: ben).status, 403)
            try await expectNil(scene.send(request.replacing("ID", with: ben.id)).headers[link])
        }
    }

    @Test(arguments: [false, true]) func aBlockNeedsAChoiceAndRevokesTheKeysOnRequest(isPage: Bool) async throws {
        try await StaffScene.run { scene in
            let (ada, keys) = try await Self.admin(&scene)
            let browser = try await Browser(scene.client.client, username: "admin", password: "secret")
            let form = try await browser.open("/console/moderation/users/\(ada.user.id)").form()
            let block = "POST /users/\(ada.user.id)/block"
            if isPage {
                expectContains(try await browser.send(form, ["step": "block"]).text, "Please choose whether")
            } else {
                try await expectEqual(scene.send(block).code, "key-choice-needed")
                try await expectEqual(scene.send(block + "?apiKeys=maybe").status, 422)
            }
            try await expectEqual(scene.send("GET /users/me", as: ada.user).status, 200)
            try await expectEqual(Self.listed(scene, of: ada.user), keys)

            if isPage {
                try await expectEqual(browser.send(form, ["step": "block", "apiKeys": "revoke"]).status, 200)
            } else {
                try await scene.must(block + "?apiKeys=revoke")
            }
            try await expectEqual(scene.send("GET /users/me", as: ada.user).status, 401)
            try await expectEqual(Self.listed(scene, of: ada.user), [])
            try await expectEqual(scene.send("GET /api-keys").json["items"].array?.count, 1)
        }
    }

    @Test func aRecoveryOnlyListsTheKeys() async throws {
        try await StaffScene.run { scene in
            let (ada, keys) = try await Self.admin(&scene)
            let response = try await scene.send("DELETE /users/\(ada.user.id)/sessions")
            let link = try require(HTTPField.Name("Link"))
            expectContains(response.headers[link] ?? "", "createdBy=\(ada.user.id)")
            try await expectEqual(Self.listed(scene, of: ada.user), keys)
            let browser = try await scene.signIn(ada.user).browser
            expectContains(try await browser.open("/me/settings").html, "/\(ada.user.id)/api-keys")
        }
    }

    @Test func anAdminsOwnDeletionLinksToTheKeysAndNeedsOnlyThePassword() async throws {
        try await StaffScene.run { scene in
            let (ada, keys) = try await Self.admin(&scene)
            let link = try require(HTTPField.Name("Link"))
            scene.wait(minutes: 15)
            let response = try await scene.send(
                #"DELETE /users/me {"password": "\#(ada.user.password)"}"#,
                as: ada.user
            )
            expectEqual(response.headers[link], #"</v1/api-keys?createdBy=\#(ada.user.id)>; rel="related""#)
            try await expectEqual(Self.listed(scene, of: ada.user), keys)
        }
    }

    @Test(arguments: [("moderation/users", "remove-admin"), ("moderation/users", "block"), ("personal-data", "erase")])
    func theConsoleRevokesOnlyTheTickedKeys(section: String, step: String) async throws {
        try await StaffScene.run { scene in
            let (ada, keys) = try await Self.admin(&scene)
            expect(try await ada.browser.open("/me/data/delete").html.contains("/\(ada.user.id)/api-keys"))
            let browser = try await Browser(scene.client.client, username: "admin", password: "secret")
            let form = try await browser.open("/console/\(section)/\(ada.user.id)").form()
            let page = try await browser.send(form, ["step": step, "confirm": "on", "apiKeys": "keep"])
            expectContains(page.text, "deploy")
            expectContains(page.text, "Namespace shop")
            expectNotContains(page.text, "Sync")
            try await expectEqual(browser.send(page.form()).status, 422)
            for _ in 0..<2 {
                let result = try await browser.send(page.form(), ["key-\(keys[0])": "on"])
                expectEqual(result.status, 200)
                expectContains(result.text, "are revoked")
            }
            try await expectEqual(Self.listed(scene, of: ada.user), [keys[1]])
        }
    }
}
