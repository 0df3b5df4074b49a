"""Prints the mails of a Maildir, the oldest first; fails on one that is not well formed.   usage: mailbox_of.py FOLDER"""
import email
import email.policy
import json
import sys
from pathlib import Path

files = sorted(Path(sys.argv[1]).glob("new/*"), key=lambda file: file.stat().st_mtime_ns)
mails = [email.message_from_bytes(file.read_bytes(), policy=email.policy.strict) for file in files]
assert all(mail["date"].datetime for mail in mails)
print(json.dumps([{"subject": mail["subject"], "text": mail.get_body().get_content()} for mail in mails]))
