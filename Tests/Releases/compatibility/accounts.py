"""Steps about users, sessions and organizations."""

PASSWORD = "correct horse battery"


def person(who, **more):
    """What somebody signs up with."""
    username = who + "-${run}"
    known = {"username": username, "password": PASSWORD, "name": who.capitalize(), "email": username + "@example.org"}
    return {**known, **more}


def steps(story):
    sign_up(story)
    sessions(story)
    profile(story)
    administration(story)
    organizations(story)


def sign_up(story):
    ada = person("ada", name="Ada Lovelace", dateOfBirth="1990-12-31", location="London")
    story.once("ada signs up", "POST /v1/users", "sign-up", ada, keep={"ada": "/id"})
    story.once("ada signs up once more with the same key", "POST /v1/users", "sign-up", ada)
    story.once("the key with another body", "POST /v1/users", "sign-up", {**ada, "name": "Countess"})
    story.ask("a name that is taken", "POST /v1/users", ada)
    story.ask("ben signs up", "POST /v1/users", person("ben"), keep={"ben": "/id"})
    story.ask("cleo signs up", "POST /v1/users", person("cleo", location=None), keep={"cleo": "/id"})
    story.ask("a password that is too short", "POST /v1/users", {**person("dan"), "password": "short"})
    story.ask("no e-mail address", "POST /v1/users", {**person("dan"), "email": "nowhere"})
    story.ask("a day that is none", "POST /v1/users", {**person("dan"), "dateOfBirth": "1990-13-31"})
    story.ask("an unknown member", "POST /v1/users", {**person("dan"), "pet": "cat"})
    story.ask("a member that is missing", "POST /v1/users", {"username": "dan-${run}", "password": PASSWORD})
    story.ask("a body that is no JSON", "POST /v1/users", "{", headers={"Content-Type": "application/json"})
    story.ask("a body that is no object", "POST /v1/users", [1])
    story.ask("a body of another type", "POST /v1/users", "username=dan", headers={"Content-Type": "text/plain"})
    story.ask("a body that is far too large", "POST /v1/users", announced=1 << 40)


def sessions(story):
    story.log_in("ada")
    story.log_in("ben", "BEN-${run}")
    story.log_in("cleo")
    story.log_in("root", "${admin.username}", "${admin.password}")
    story.ask("a password that is wrong", "POST /v1/sessions", {"username": "ada-${run}", "password": "another horse"})
    story.ask("a name that nobody has", "POST /v1/sessions", {"username": "nobody-${run}", "password": PASSWORD})
    story.ask("a login without a password", "POST /v1/sessions", {"username": "ada-${run}"})
    guess = {"username": "mallory-${run}", "password": "guess"}
    story.ask("too many wrong passwords", "POST /v1/sessions", guess, until={"status": 429}, copies=8)
    used = {"refreshToken": "${ada.refresh}"}
    story.ask("the next tokens", "POST /v1/sessions/refresh", used, keep={"ada.token": "/accessToken"})
    story.ask(
        "the same token again within seconds", "POST /v1/sessions/refresh", used,
        keep={"ada.refresh": "/refreshToken"},
    )
    story.ask("a refresh token that is none", "POST /v1/sessions/refresh", {"refreshToken": "abc"})
    story.ask("no refresh token", "POST /v1/sessions/refresh", {})
    story.log_in("guest", "cleo-${run}")
    story.ask("the session is ended", "DELETE /v1/sessions/current", who="guest")
    story.ask("its access token has ended", "GET /v1/users/me", who="guest")
    story.ask("its refresh token has ended", "POST /v1/sessions/refresh", {"refreshToken": "${guest.refresh}"})
    story.ask("an operator has no session", "DELETE /v1/sessions/current", who="root")
    story.ask("the keys that verify tokens", "GET /.well-known/jwks.json")


def profile(story):
    story.ask("ada looks at herself", "GET /v1/users/me", who="ada", keep={"version": "ETag"})
    story.ask("nothing has changed", "GET /v1/users/me", who="ada", headers={"If-None-Match": "${version}"})
    story.ask("an operator has no profile", "GET /v1/users/me", who="root")
    seen = {"If-Match": "${version}"}
    change = {"name": "Ada King", "email": "ada-${run}@example.com", "location": None, "dateOfBirth": "1991-01-02"}
    story.ask("ada changes her profile", "PATCH /v1/users/me", change, "ada", seen, keep={"next": "ETag"})
    story.ask("a version that has passed", "PATCH /v1/users/me", {"name": "Ada"}, "ada", seen)
    story.ask("no version", "PATCH /v1/users/me", {"name": "Ada"}, "ada")
    story.ask("what is no version", "PATCH /v1/users/me", {"name": "Ada"}, "ada", {"If-Match": "7"})
    story.ask("a name that is empty", "PATCH /v1/users/me", {"name": ""}, "ada", {"If-Match": "${next}"})
    passwords = {"currentPassword": PASSWORD, "newPassword": "incorrect zebra battery"}
    story.ask("cleo changes her password", "PUT /v1/users/me/password", passwords, "cleo")
    story.ask("the password has changed", "PUT /v1/users/me/password", passwords, "cleo")
    story.ask("a short new password", "PUT /v1/users/me/password", {**passwords, "newPassword": "x"}, "cleo")
    story.log_in("cleo", password="incorrect zebra battery")


def administration(story):
    story.ask("all users", "GET /v1/users?limit=2", who="root", keep={"cursor": "/nextCursor"})
    story.ask("more users", "GET /v1/users?limit=1&cursor=${cursor}", who="root")
    story.ask("a cursor of another list", "GET /v1/organizations?cursor=${cursor}", who="root")
    story.ask("a page that is too large", "GET /v1/users?limit=1000000", who="root")
    story.ask("a user by name", "GET /v1/users?username=ben-${run}", who="root")
    story.ask("nobody by that name", "GET /v1/users?username=nobody-${run}", who="root")
    story.ask("a user by id", "GET /v1/users/${ben}", who="root", keep={"version": "ETag"})
    story.ask("nobody by that id", "GET /v1/users/7", who="root")
    seen = {"If-Match": "${version}"}
    roles = {"roles": ["donor", "organizer", "associate", "agent", "admin"]}
    story.ask("ben becomes an administrator", "PUT /v1/users/${ben}/roles", roles, "root", seen)
    story.ask("a version that has passed", "PUT /v1/users/${ben}/roles", roles, "root", seen)
    story.ask("a role that there is not", "PUT /v1/users/${ben}/roles", {"roles": ["king"]}, "root", seen)
    story.ask("no version", "PUT /v1/users/${ben}/roles", roles, "root")
    story.refresh("ben")
    story.ask("ben sees himself as others", "GET /v1/users/${ben}", who="ben", keep={"version": "ETag"})
    donor = {"roles": ["donor"]}
    now = {"If-Match": "${version}"}
    story.ask("an administrator cannot remove his own role", "PUT /v1/users/${ben}/roles", donor, "ben", now)
    story.ask("ben is no administrator any more", "PUT /v1/users/${ben}/roles", donor, "root", now)
    story.refresh("ben")


def organizations(story):
    water = {"name": "Clean Water"}
    keep = {"organization": "/id", "version": "ETag"}
    story.once("ada founds an organization", "POST /v1/organizations", "found", water, who="ada", keep=keep)
    story.once("the same once more", "POST /v1/organizations", "found", water, who="ada")
    story.once("the key with another body", "POST /v1/organizations", "found", {"name": "Wine"}, who="ada")
    story.ask("an organization without a name", "POST /v1/organizations", {"name": ""}, "ada")
    place = "/v1/organizations/${organization}"
    story.ask("anybody sees it", "GET " + place, who="ben")
    story.ask("nothing has changed", "GET " + place, who="ben", headers={"If-None-Match": "${version}"})
    story.ask("an organization that there is not", "GET /v1/organizations/7", who="ben")
    seen = {"If-Match": "${version}"}
    story.ask("another name", "PATCH " + place, {"name": "Clear Water"}, "ada", seen)
    story.ask("a version that has passed", "PATCH " + place, {"name": "Cold Water"}, "ada", seen)
    story.ask("no version", "PATCH " + place, {"name": "Cold Water"}, "ada")
    story.ask("another user may not", "PATCH " + place, {"name": "Hot Water"}, "ben", seen)
    story.ask("ben becomes a member", "PUT " + place + "/members/${ben}", {"role": "member"}, "ada")
    story.ask("a role that there is not", "PUT " + place + "/members/${ben}", {"role": "king"}, "ada")
    story.ask("nobody by that id", "PUT " + place + "/members/7", {"role": "member"}, "ada")
    story.ask("the members", "GET " + place + "/members", who="ben")
    story.ask("the first member", "GET " + place + "/members?limit=1", who="ben")
    story.ask("who is no member does not see them", "GET " + place + "/members", who="cleo")
    story.ask("ada's organizations", "GET /v1/organizations", who="ada")
    story.ask("the last owner cannot leave", "DELETE " + place + "/members/${ada}", who="ada")
    story.ask("a member cannot remove others", "DELETE " + place + "/members/${ada}", who="ben")
    story.ask("ben leaves", "DELETE " + place + "/members/${ben}", who="ben")
    story.ask("cleo becomes an owner", "PUT " + place + "/members/${cleo}", {"role": "owner"}, "ada")
