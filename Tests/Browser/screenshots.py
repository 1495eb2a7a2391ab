#!/usr/bin/env python3
"""Pictures of the page: light, dark and on a phone.

Usage: screenshots.py PATH-OF-QULOUD FOLDER
"""

import sys
import time
from pathlib import Path

from browser import Browser
from household import Household

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Interop"))
from fleet import perform  # noqa: E402


def play(household):
    household.build()
    household.remember_a_month()
    folder = Path(sys.argv[2])
    with Browser() as browser:
        browser.open(household.link())
        browser.until("document.querySelector('#browser table')", "the files are there")
        browser.ask("document.querySelector('#browser a[data-from*=Pictures]')?.click()")
        time.sleep(1)
        browser.picture(folder / "page-light.png")
        browser.picture(folder / "page-dark.png", dark=True)
        browser.picture(folder / "page-phone.png", width=390)
    for picture in sorted(folder.glob("page-*.png")):
        print(f"{picture}: {picture.stat().st_size // 1024} KiB")


if __name__ == "__main__":
    perform(play, lambda folder: Household(sys.argv[1], folder), seconds=150)
