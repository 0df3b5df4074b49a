"""Each feature creates, changes and deletes its own items."""

from features import accounts, administration, channels, files, history, integrations, messages, retention

AREAS = (accounts, administration, channels, files, history, integrations, messages, retention)
FEATURES = [it for area in AREAS for it in area.FEATURES]
