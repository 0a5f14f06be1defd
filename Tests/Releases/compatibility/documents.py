"""Reduces responses that are not plain JSON resources to the parts that a later release must keep."""
import csv
import io
import json
import re
import subprocess

# For each media type whose content is not compared, bytes that show that the body is such a document.
MARKERS = {
    "application/pdf": b"%PDF-",
    "image/jpeg": b"\xff\xd8",
    "image/png": b"PNG",
    "image/webp": b"WEBP",
    "image/svg+xml": b"<svg",
    "text/calendar": b"BEGIN:VCALENDAR",
    "text/html": b"<html",
}


def summary(content, media_type):
    """Whether a body is a document of its media type, and the ids of a calendar's events."""
    result = {"matchesMediaType": MARKERS[media_type.split(";")[0]] in content[:1000]}
    if media_type.startswith("text/calendar"):
        result["uids"] = sorted(set(re.findall(r"^UID:(\S+)", content.decode(), re.MULTILINE)))
    return result


def text(pdf):
    return subprocess.run(["pdftotext", "-", "-"], input=pdf, capture_output=True, check=True).stdout.decode()


def rows(content):
    """The rows of a CSV file, as objects so that they may get further columns."""
    return list(csv.DictReader(io.StringIO(content.decode("utf-8-sig"), newline="")))


def operations(document):
    """The operations of an OpenAPI document with their parameters and statuses, as objects so that they may grow."""
    return {
        f"{method.upper()} {path}": {
            "parameters": {each["name"]: each["in"] for each in operation.get("parameters", []) if "name" in each},
            "statuses": dict.fromkeys(operation["responses"], True),
        }
        for path, methods in document["paths"].items()
        for method, operation in methods.items()
        if method != "parameters"
    }


def events(stream):
    """The server-sent events of a stream that have data."""
    blocks = [dict(line.partition(":")[::2] for line in block.splitlines()) for block in stream.split("\n\n")]
    return [
        {"id": block.get("id", "").strip(), "event": block["event"].strip(), "data": json.loads(block["data"])}
        for block in blocks if "data" in block
    ]
