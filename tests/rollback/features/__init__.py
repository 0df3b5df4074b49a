"""Each feature creates, changes and deletes its own items."""

from features import accounts, administration, channels, files, integrations, messages

FEATURES = [it for area in (accounts, administration, channels, files, integrations, messages) for it in area.FEATURES]
