import { jsonShapes } from "../../json/json-shapes.ts";
import { jsonLines } from "../../json-lines.ts";
import type { Family, Model } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { customFunctions } from "../custom-functions.ts";
import { runtimeSource } from "../runtime-source.ts";
import { className, customTypeName } from "./names.ts";
import { canBeNull } from "./value-types.ts";

/** Further modules of a package, and the names that the first one exports. */
export interface PythonModules {
  readonly texts: Readonly<Record<string, string>>;
  readonly exported: readonly string[];
}

/** Emits `json_codec.py`, with `client_message_to_json` and `client_message_from_json`, and the modules that it needs. */
export function emitJson(model: Model): PythonModules {
  const { all } = model;
  const shapes = jsonShapes(model, (shape, step) => ({
    ...shape,
    ...(step.kind === "function" ? { function: step.name } : {}),
    // None says that the field is absent, so null needs a value of its own.
    ...(step.kind === "optional" && canBeNull(step.step, all) ? { hasNull: true } : {}),
  }));
  const { values } = customFunctions(model);
  const classes = [
    ...Object.entries(shapes).flatMap(([name, { kind }]) =>
      kind === "record" || kind === "enum" ? [`"${name}": messages.${className(name)}`] : [],
    ),
    ...values.map((name) => `"${name}": functions.${customTypeName(name)}`),
  ];
  const text = `"""Turns messages of the protocol ${model.protocol} into JSON, and JSON into messages."""

from __future__ import annotations

from . import codec, ${values.length === 0 ? "" : "functions, "}messages
from .json_shapes import JsonShapes

_SHAPES = JsonShapes(
    ${jsonLiteral(jsonLines(shapes, 114, "    "))},
    {
${classes.map((entry) => `        ${entry},`).join("\n")}
    },
)
${all.families.map((family) => familyFunctions(model, family)).join("")}`;
  const runtime = ["json_own.py", "json_shapes.py", "json_text.py"].map((name) => [
    name,
    runtimeSource(`python/runtime/${name}`),
  ]);
  return {
    texts: { "json_codec.py": text, ...Object.fromEntries(runtime) },
    exported: all.families.flatMap(({ typeName }) => [
      `${snakeCase(typeName)}_from_json`,
      `${snakeCase(typeName)}_to_json`,
    ]),
  };
}

/** A JSON text as a literal of Python. */
export function jsonLiteral(text: string): string {
  return `r'''${text.replaceAll(/[^\n -&(-~]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`)}'''`;
}

function familyFunctions(model: Model, { typeName }: Family): string {
  const [name, type] = [snakeCase(typeName), `messages.${className(typeName)}`];
  const encoders = isVersioned(model)
    ? model.versions.map(({ number }) => `lambda message: codec.encode_${name}(message, ${number})`).reverse()
    : [`codec.encode_${name}`];
  return `

def ${name}_to_json(message: ${type}) -> str:
    """One line of JSON. Raises WireError for a value of the wrong type."""
    return _SHAPES.to_json(message, "${typeName}")


def ${name}_from_json(text: str | bytes | bytearray | memoryview) -> ${type}:
    """The message of a JSON text. Raises WireError, whose path names the field, unless an encoder accepts it."""
    read: ${type} = _SHAPES.from_json(
        text,
        "${typeName}",
        ${isVersioned(model) ? `lambda frame: codec.decode_${name}(frame)[0]` : `codec.decode_${name}`},
        [
${encoders.map((encoder) => `            ${encoder},`).join("\n")}
        ],
    )
    return read
`;
}
