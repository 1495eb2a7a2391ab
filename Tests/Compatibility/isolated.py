"""The stories that use fixed ports, and so need a network namespace. Each has a package of its own."""

import destinations.story
import destinations.tools
import extended.story
import extended.tools
import stores.story
import stores.tools

ISOLATED = {"extended": extended.story, "stores": stores.story, "destinations": destinations.story}
TOOLS = {"extended": extended.tools, "stores": stores.tools, "destinations": destinations.tools}
