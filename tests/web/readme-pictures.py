"""Makes the README's screenshots in docs/images. Needs Pillow (Debian: python3-pil).

HOLDFAST_PROGRAM names the server binary. Run: make readme-pictures
"""

import os
import subprocess
import tempfile
from pathlib import Path

from PIL import Image

WEB = Path(__file__).resolve().parent
IMAGES = WEB.parents[1] / "docs" / "images"
CONSOLE_HEIGHT = 800
MARGIN = 18


def capture(script: str, names: list[str]) -> list[Image.Image]:
    """Each run has a new server, so the same messages are unread in every language."""
    with tempfile.TemporaryDirectory() as folder:
        wanted = {"HOLDFAST_SCREENS": folder, "HOLDFAST_ONLY": f"^({'|'.join(names)})$"}
        subprocess.run(["node", WEB / script], env=os.environ | wanted, check=True)
        return [Image.open(f"{folder}/{name}.png").convert("RGB") for name in names]


def side_by_side(screens: list[Image.Image]) -> Image.Image:
    width, height = (side + 2 * MARGIN for side in screens[0].size)
    sheet = Image.new("RGB", (width * len(screens), height), "#dde5e3")
    for index, screen in enumerate(screens):
        sheet.paste(screen, (index * width + MARGIN, MARGIN))
    return sheet


def save(image: Image.Image, name: str) -> None:
    image.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=1).save(IMAGES / f"{name}.png", optimize=True)


for locale, suffix in [("en", ""), ("zh-CN", ".zh-CN")]:
    save(capture("chat-screens.mjs", [f"chat-thread.{locale}.light.1280"])[0], f"chat{suffix}")
    phone = [f"{page}.{locale}.dark.390" for page in ["chat-list", "chat", "chat-thread"]]
    save(side_by_side(capture("chat-screens.mjs", phone)), f"phone{suffix}")
    console = capture("screens.mjs", [f"{page}.{locale}.light.1440" for page in ["overview", "pair"]])
    for name, page in zip(["console", "pair"], console, strict=True):
        save(page.crop((0, 0, page.width, CONSOLE_HEIGHT)), f"{name}{suffix}")
