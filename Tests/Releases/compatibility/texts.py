"""Requests as texts with places for what differs from run to run: `/v1/events/${event}`."""
import base64
import datetime
import hmac
import re

TIME = "%Y-%m-%dT%H:%M:%S.%fZ"
PLACE = re.compile(r"\$\{([^${}]*)\}")


def filled(value, variables):
    """A value with all places filled, in texts and in the names of members, however deep."""
    if isinstance(value, str):
        while PLACE.search(value):
            value = PLACE.sub(lambda place: text_of(place.group(1), variables), value)
        return value
    if isinstance(value, list):
        return [filled(each, variables) for each in value]
    if isinstance(value, dict):
        return {filled(name, variables): filled(each, variables) for name, each in value.items()}
    return value


def text_of(name, variables):
    """The value of a placeholder.

    It is a variable, `clock` (the host's time), `outcome ROUTE|KEY` (the id of a request's outcome),
    `later SECONDS|TIME` (a later time), or `totp SECRET|TIME` (the code of an authenticator app).
    """
    if name == "clock":
        return datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    if name.startswith("totp "):
        return totp(*name.removeprefix("totp ").split("|"))
    if name.startswith("later "):
        seconds, time = name.removeprefix("later ").split("|")
        later = datetime.datetime.strptime(time, TIME) + datetime.timedelta(seconds=int(seconds))
        return later.strftime(TIME)[:-4] + "Z"
    if name.startswith("outcome "):
        route, key = name.removeprefix("outcome ").split("|")
        return base64.urlsafe_b64encode(b"\x01" + route.encode() + b"\x00" + key.encode()).decode().rstrip("=")
    return str(variables[name])


def totp(secret, time):
    """RFC 6238, with its default parameters."""
    step = int(datetime.datetime.fromisoformat(time).timestamp()) // 30
    digest = hmac.digest(base64.b32decode(secret), step.to_bytes(8, "big"), "sha1")
    return f"{(int.from_bytes(digest[digest[-1] & 15:][:4], 'big') & 0x7FFFFFFF) % 10**6:06}"


def at(value, pointer):
    """The part of a JSON value that a pointer (RFC 6901) names; None where there is none."""
    for name in pointer.split("/")[1:]:
        try:
            value = value[int(name) if isinstance(value, list) else name]
        except (KeyError, IndexError, TypeError, ValueError):
            return None
    return value
