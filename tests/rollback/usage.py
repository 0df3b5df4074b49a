"""Runs the features in random order, and checks that they reach every operation of the API."""

from __future__ import annotations

import itertools
from fnmatch import fnmatch
from typing import Callable

from report import Failure, NotYet, fail

from client import Phase, Steps, Team, if_available
from features import FEATURES

# The operations that no feature uses, by reason. Any other one must succeed after the update is accepted.
EXEMPT = {
    "needs an outside server": [
        "* admin/directories*",
        "* users/*/directory",
        "* login/oidc*",
        "* admin/mail/test",
        "* admin/syslog/test",
        "* admin/feed/test",
        "* admin/ai/models",
        "* ai/*",
        "* answers/*",
        "* cases/*/suggestion",
    ],
    "needs a participant with a media connection": ["PUT channels/*/calls/*/host"],
    "changes the installation": [
        "* setup*",
        "* admin/update*",
        "* admin/pair*",
        "* admin/cluster*",
        "* admin/sites*",
        "* admin/certificate*",
        "* admin/restore/server*",
    ],
    "needs a failure first": [
        "* promotion",
        "* admin/backups/replacement",
        "* admin/backups/targets/*/losses",
        "* admin/conflicts/*",
        "* admin/policies/*",
        "* admin/restore/checklist/*",
        "* admin/restore/merge*",
        "* admin/retention/acknowledgement",
    ],
    "races with the job that it cancels": [
        "DELETE admin/backups/jobs/*",
        "DELETE admin/restore/messages",
        "DELETE admin/people/import/job",
        "DELETE admin/import/job",
    ],
    "changes nothing": ["GET *", "HEAD *"],
}


class Usage:
    def __init__(self, team: Team) -> None:
        self.team = team
        self.unfinished: dict[str, Steps] = {}

    def start(self, feature: Callable[[Team], Steps]) -> Steps:
        try:
            with if_available:
                yield from feature(self.team)
        except (Failure, NotYet) as error:
            fail(f"{feature.__name__}, with the {self.team.phase.kind} version: {error}")

    def exercise(self, feature: Callable[[Team], Steps]) -> Steps:
        """Finishes what the previous version started, runs the feature once, and leaves a run for the next version."""
        yield from self.unfinished.pop(feature.__name__, ())
        length = 0
        for _ in self.start(feature):
            length += 1
            yield
        steps = self.unfinished[feature.__name__] = self.start(feature)
        yield from itertools.islice(steps, self.team.random.randint(1, max(length, 1)))

    def run(self, phase: Phase) -> None:
        self.team.phase = phase
        running = [self.exercise(feature) for feature in FEATURES]
        while running:
            steps = self.team.random.choice(running)
            try:
                next(steps)
            except StopIteration:
                running.remove(steps)


def unused_operations(phase: Phase) -> list[str]:
    patterns = [pattern for group in EXEMPT.values() for pattern in group]
    unused = [name for name in phase.contract.operations if not phase.succeeded[name]]
    return [name for name in unused if not any(fnmatch(name, pattern) for pattern in patterns)]
