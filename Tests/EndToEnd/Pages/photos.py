"""Generated files like those that phones save."""

import io
import struct
import zlib

from PIL import ExifTags, Image, ImageChops, ImageDraw

RED, BLUE = (200, 40, 40), (40, 60, 200)
CAMERA = "Secret Phone 12"


def portrait(kind="JPEG", size=(4032, 3024), **options):
    """Returns a portrait that is stored on its side, with a location. Upright, it is red above and blue below."""
    picture = Image.new("RGB", size, BLUE)
    ImageDraw.Draw(picture).rectangle((0, 0, size[0] // 2, size[1]), RED)
    if kind != "PNG":
        # Sensor noise gives the file a photo's size.
        picture = ImageChops.add(picture, Image.effect_noise(size, 8).convert("RGB"), offset=-128)
    exif = Image.Exif()
    exif[ExifTags.Base.Orientation] = 6
    exif[ExifTags.Base.Model] = CAMERA
    exif[ExifTags.IFD.GPSInfo] = {1: "N", 2: (52.0, 31.0, 12.0), 3: "E", 4: (13.0, 24.0, 18.0)}
    file = io.BytesIO()
    picture.save(file, kind, exif=exif, quality=92, comment=CAMERA, xmp=f"<x>{CAMERA}</x>".encode(), **options)
    return file.getvalue()


def oversized(side=30_000):
    """Returns a valid PNG file that is small, but has 900 megapixels."""

    def chunk(name, data):
        return struct.pack(">I", len(data)) + name + data + struct.pack(">I", zlib.crc32(name + data))

    header = struct.pack(">IIBBBBB", side, side, 1, 0, 0, 0, 0)
    rows = zlib.compress(bytes((1 + side // 8) * side))
    return b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", header) + chunk(b"IDAT", rows) + chunk(b"IEND", b"")


def faults(content):
    """Returns what is wrong with a converted `portrait`."""
    picture = Image.open(io.BytesIO(content))
    width, height = picture.size
    found = [] if (width, height) == (1200, 1600) else [f"it has {width} by {height} pixels"]
    for y, colour in [(height // 4, RED), (3 * height // 4, BLUE)]:
        pixel = picture.convert("RGB").getpixel((width // 2, y))
        if max(abs(a - b) for a, b in zip(pixel, colour, strict=True)) > 30:
            found.append(f"it is not upright: row {y} is {pixel}")
    if picture.getexif() or CAMERA.encode() in content or b"Exif" in content[:2000]:
        found.append("it has metadata")
    return found
