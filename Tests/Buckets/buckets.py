#!/usr/bin/python3
"""The bucket suite: buckets of holders and owners, typed into households with the packaged services and real servers.

Usage: QULOUD=PATH-OF-QULOUD QULOUD_TEST_S3=FOLDER buckets.py [-v] [STORY...]

scripts/lib/s3-servers.sh fills the folder. Exit status: 0 passed, 1 failed, 77 skipped.
"""

import os
import shutil
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path += [str(Path(__file__).resolve().parents[2] / name)
             for name in ("Tests/Household", "Tests/Interop", "scripts/lib")]
import archived_bucket
import further_holder
import household
import moved_store
import providers

if __name__ == "__main__":
    if "--list" not in sys.argv and not ("QULOUD_TEST_S3" in os.environ and shutil.which("rclone")):
        print("skipped: Garage or rclone is not installed")
        sys.exit(household.CANNOT_RUN)
    household.STORIES = {"further-holder": further_holder.story, "moved-store": moved_store.story,
                         "providers": providers.story, "archived-bucket": archived_bucket.story}
    household.SHORT_FORM = ["further-holder", "providers"]
    # The runner starts each story by running its own file again.
    household.__file__, household.__doc__ = __file__, __doc__
    sys.exit(household.main(sys.argv[1:]))
