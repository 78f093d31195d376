"""Describes schemas as tables of fields."""

import re
from collections.abc import Callable
from dataclasses import dataclass

from apidocs.document import Schema
from apidocs.markdown import meanings, table

# An object with fewer fields is quicker to read again than to look up.
SHARED_FIELDS_MIN = 5
# A longer list of values is one that the reader knows, such as the time zones.
VALUES_MAX = 30
PATTERN_LENGTH_MAX = 24
# From here on, a maximum is that of the integer's type and no rule.
UNBOUNDED = 2**31 - 1


def without_null(schema: Schema) -> tuple[Schema, bool]:
    """The schema of the value where it is not null, and whether it can be null."""
    if "anyOf" in schema:
        others = [each for each in schema["anyOf"] if each.get("type") != "null"]
        rest = {key: value for key, value in schema.items() if key not in ("anyOf", "type")}
        return rest | (others[0] if len(others) == 1 else {"anyOf": others}), others != schema["anyOf"]
    if isinstance(schema.get("type"), list):
        return schema | {"type": schema["type"][0]}, True
    return schema, False


def span(lowest: int | None, highest: int | None, unit: str = "") -> str:
    if highest is None or highest >= UNBOUNDED:
        return ""
    if lowest == highest:
        return f", {highest:,}{unit}"
    return f", {lowest:,} to {highest:,}{unit}" if lowest else f", up to {highest:,}{unit}"


def text_type(schema: Schema) -> str:
    if found := re.match(r"\^([a-z]{3}_)\[", schema.get("pattern", "")):
        return "message id" if "\\." in schema["pattern"] else f"`{found[1]}` id"
    name = {"date-time": "time", "date": "date", "uri": "URL"}.get(schema.get("format", ""), "string")
    return name + span(
        schema.get("minLength"), schema.get("maxLength"), " bytes" if "x-bytes-max" in schema else " characters"
    )


def of_many(kind: str) -> str:
    """The type of a collection's values, in the plural and with their limits in brackets."""
    name, _, limits = kind.partition(", ")
    plural = name if name.endswith(("s", ")")) else f"{name}s"
    return "" if kind == "any" else f" of {plural}" + (f" ({limits} each)" if limits else "")


def notes(schema: Schema) -> str:
    """The first paragraph of the description, and the values that the field takes."""
    description = schema.get("description", "")
    sentences = [description.partition("\n\n")[0]]
    inner = without_null(schema.get("items", schema))[0]
    values = [f"`{value}`" for value in inner.get("enum", []) if value is not None]
    if meanings(description):
        sentences.append("See the table below.")
    elif len(values) == 1:
        sentences.append(f"Always {values[0]}.")
    elif 1 < len(values) <= VALUES_MAX:
        sentences.append(f"{'Any' if 'items' in schema else 'One'} of {', '.join(values)}.")
    elif re.fullmatch(r"\^\[[^|]*\$", inner.get("pattern", "")) and len(inner["pattern"]) <= PATTERN_LENGTH_MAX:
        sentences.append(f"Matches `{inner['pattern']}`.")
    return " ".join(filter(None, sentences))


@dataclass
class Shape:
    """An object whose fields are already on the page."""

    properties: dict[str, Schema]
    required: set[str]
    place: str


class Fields:
    """Writes the tables of one page, and refers back to an object instead of repeating it."""

    def __init__(self, link_object: Callable[[str], str]) -> None:
        self.link_object = link_object
        self.shapes: list[Shape] = []

    def type_of(self, schema: Schema) -> str:
        schema, _ = without_null(schema)
        if "$ref" in schema:
            return self.link_object(schema["$ref"].rpartition("/")[2])
        if "anyOf" in schema:
            return " or ".join(self.type_of(each) for each in schema["anyOf"])
        match schema.get("type"):
            case "array":
                count = span(schema.get("minItems"), schema.get("maxItems"), " items")
                return f"list{of_many(self.type_of(schema['items']))}{count}"
            case "string":
                return text_type(schema)
            case "integer":
                return "integer" + span(schema.get("minimum"), schema.get("maximum"))
            case "object" if schema.get("additionalProperties"):
                return f"map{of_many(self.type_of(schema['additionalProperties']))}"
            case kind:
                return str(kind or "any")

    def tables(self, schema: Schema, place: str, is_request: bool) -> list[str]:
        """The object's fields, and then the values that its fields explain. `place` says where they will be."""
        if not schema.get("properties"):
            return []
        values: list[str] = []
        rows = self.rows(schema, "", place, is_request, values)
        return [table(["Field", "Type", "Description"], rows), *values]

    def rows(self, schema: Schema, prefix: str, place: str, is_request: bool, values: list[str]) -> list[list[str]]:
        properties: dict[str, Schema] = schema["properties"]
        # The recorded document sorts the properties, but `required` has them in the order of the source.
        required: list[str] = schema.get("required", [])
        names = required + [name for name in properties if name not in required]
        rows = []
        if shape := self.largest_shape_in(properties, set(required)):
            rows.append([f"`{prefix}…`", "", f"All fields of {shape.place}."])
            names = [name for name in names if name not in shape.properties]
        if names and len(properties) >= SHARED_FIELDS_MIN:
            self.shapes.append(Shape(properties, set(required), f"`{prefix[:-1]}` in {place}" if prefix else place))
        for name in names:
            field, is_nullable = without_null(properties[name])
            kind = self.type_of(field)
            if is_request:
                kind += ", required" if name in required else ""
            else:
                kind += (", or null" if is_nullable else "") + ("" if name in required else ", optional")
            rows.append([f"`{prefix}{name}`", kind, notes(field)])
            if explained := meanings(field.get("description", "")):
                values.append(table([f"`{prefix}{name}`", "Meaning"], explained))
            path = prefix + name
            while inner := field.get("items") or field.get("additionalProperties"):
                path += "[]" if "items" in field else ".*"
                field, _ = without_null(inner)
            if field.get("properties"):
                rows += self.rows(field, f"{path}.", place, is_request, values)
        return rows

    def largest_shape_in(self, properties: dict[str, Schema], required: set[str]) -> Shape | None:
        contained = [
            shape
            for shape in self.shapes
            if shape.properties.items() <= properties.items() and shape.required == required & shape.properties.keys()
        ]
        return max(contained, key=lambda shape: len(shape.properties), default=None)
