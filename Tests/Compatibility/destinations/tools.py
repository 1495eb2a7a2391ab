"""The programs that the story needs."""

import shutil

RCLONE, CC = "rclone", "cc"


def has(tool):
    return bool(shutil.which(tool))


def missing():
    """Of those that making a fixture or a record needs."""
    return [] if has(RCLONE) else [RCLONE]


def lacked_by(_fact):
    """The remote is part of nearly every report, so no fact can be checked without it."""
    return None if has(RCLONE) else RCLONE
