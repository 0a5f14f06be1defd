"""The demo organization's profile, bank account and an open invitation."""

from sampling import TIME_ZONE, Demo

PROFILE = {
    "address": "14 Mill Lane\nRiverton, NY 12534",
    "registrationNumber": "Sample charity number 00-0000000",
    "contactEmail": "hello@example.org",
    "timeZone": TIME_ZONE,
    "privacyNotice": "We use your name and address only for your receipt, unless you ask to hear from us.",
}


def create(demo: Demo) -> dict[str, str]:
    user, path = demo.organizer, f"/v1/organizations/{demo.organization}"
    if user.get(path + "/profile")["address"] is None:
        user.ask("PUT", path + "/profile", PROFILE)
        # An owner would need a second factor that is a day old.
        if demo.admin:
            demo.admin.ask("PUT", path + "/bank-account", {"bankAccount": "DE89 3704 0044 0532 0130 00"})
        user.post(path + "/invitations", {"email": "treasurer@example.org", "role": "manager"})
    return {"the charity": user.get(path + "/profile")["path"], "its team": f"/organizations/{demo.organization}/team"}
