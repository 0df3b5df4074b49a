"""The OpenAPI document of one version: which operations it has, and which fields it returns."""

from __future__ import annotations

import re
from typing import Any


class Contract:
    def __init__(self, document: Any) -> None:
        self.schemas = document["components"]["schemas"]
        # A literal path sorts before a template that also matches it.
        self.operations = {
            f"{method.upper()} {path.replace('/api/v1/', '')}": operation
            for path, methods in sorted(document["paths"].items())
            for method, operation in methods.items()
        }
        self.patterns = {name: re.compile(re.sub(r"\{\w+\}", "[^/]+", name)) for name in self.operations}

    def find(self, method: str, path: str) -> str | None:
        request = f"{method} {path.split('?')[0]}"
        return next((name for name, pattern in self.patterns.items() if pattern.fullmatch(request)), None)

    def needs_version(self, name: str) -> bool:
        return any(it["name"] == "If-Match" for it in self.operations[name].get("parameters", []))

    def alternatives(self, schema: Any) -> list[Any]:
        if "$ref" in schema:
            return self.alternatives(self.schemas[schema["$ref"].split("/")[-1]])
        parts = [part for key in ("allOf", "oneOf", "anyOf") for part in schema.get(key, [])]
        return [schema, *(found for part in parts for found in self.alternatives(part))]

    def restrict(self, value: Any, schemas: list[Any]) -> Any:
        """Removes the fields that none of the schemas has."""
        options = [found for schema in schemas for found in self.alternatives(schema)]
        if isinstance(value, list):
            return [self.restrict(item, [it["items"] for it in options if it.get("items")]) for item in value]
        known = [it["properties"] for it in options if "properties" in it]
        if isinstance(value, dict) and known:
            fields = {key: [it[key] for it in known if key in it] for key in value}
            return {key: self.restrict(value[key], found) for key, found in fields.items() if found}
        return value

    def known_part(self, body: Any, description: Any) -> Any:
        """What this version knows of a body, given the description of a request or response."""
        return self.restrict(body, [it.get("schema", {}) for it in description.get("content", {}).values()])
