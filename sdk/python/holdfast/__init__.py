"""The Holdfast SDK: chat clients, bots and app back ends."""

from .app_client import AppClient
from .client import Client
from .errors import ApiError
from .records import Json, Message, Press
from .storage import FileStorage, Storage
from .webhook import verify_webhook

__all__ = ["ApiError", "AppClient", "Client", "FileStorage", "Json", "Message", "Press", "Storage", "verify_webhook"]
