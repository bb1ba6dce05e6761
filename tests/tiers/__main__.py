"""./dev test runs this, from the top of the checkout."""

import sys

from . import command_line, table

sys.exit(command_line.main(table.TIERS, table.SEARCHED, sys.argv[1:]))
