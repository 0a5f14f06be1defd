"""A story, own amounts and a short link for the demo's causes, a picture for the first one, and a draft."""

import pathlib

from sampling import Demo

STORY = """## Why now

The hall has stood since 1931. Last winter we counted **eleven buckets** on the stage.

## What your gift buys

- $10 buys four tiles
- $25 insulates a square metre
- $100 pays a roofer for two hours

> We have rehearsed here for forty years, lately with umbrellas.
> *The choir*"""
DRAFT = "A playground for the river meadow"
PICTURE = pathlib.Path(__file__).with_name("village-hall.webp")


def create(demo: Demo) -> dict[str, str]:
    user, cause = demo.organizer, demo.causes[0]
    event = user.get(f"/v1/events/{cause}")
    if "story" not in event:
        thanks = "Thank you! Come and see the new roof at our first dry concert."
        change = {"story": STORY, "suggestedAmounts": [1_000, 2_500, 10_000], "thankYou": thanks}
        user.patch(f"/v1/events/{cause}", change)
    if "slug" not in event:
        # The slug stays with an earlier cause of this name that was closed.
        event = user.patch(f"/v1/events/{cause}", {"slug": "village-hall"}, unless="taken") or event
    if "pictureUrl" not in event:
        user.upload("PUT", f"/v1/events/{cause}/picture", PICTURE.read_bytes(), "image/webp")
    drafts = user.items(f"/v1/organizations/{demo.organization}/drafts")
    draft = {"name": DRAFT, "currency": "USD", "organizationId": demo.organization, "draft": True, "goal": 750_000}
    return {
        "short link": f"/c/{event['slug']}" if "slug" in event else f"/causes/{cause}",
        "screen": f"/causes/{cause}/screen",
        "embedded": f"/embed/causes/{cause}",
        "a draft": f"/organize/{(drafts[0] if drafts else user.post('/v1/events', draft))['id']}/story",
    }
