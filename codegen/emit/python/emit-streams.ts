import { jsonLines } from "../../json-lines.ts";
import { defaultMaxSize } from "../../model/max-size.ts";
import type { Family, Model } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { type FrameEnd, familiesWithEnds } from "../../stream/frame-ends.ts";
import { unlistedOf } from "../../stream/frame-marker.ts";
import { runtimeSource } from "../runtime-source.ts";
import { jsonLiteral, type PythonModules } from "./emit-json.ts";
import { className } from "./names.ts";

/** Emits `streams.py`, with `client_message_decoder` and `read_client_messages` for each family whose frames have an end. */
export function emitStreams(model: Model): PythonModules {
  const families = familiesWithEnds(model);
  if (families.length === 0) return { texts: {}, exported: [] };
  const text = `"""Reads messages of the protocol ${model.protocol} from streams of bytes."""

import json

from . import codec, messages
from .stream_decoder import ChunkSource, MessageReader, StreamDecoder
${model.line === undefined ? "" : "from .stream_line import frame_on_line\n"}from .stream_search import SkipListener
${families.map(({ family, end }) => familyFunctions(model, family, end)).join("")}${lineFunction(model)}`;
  return {
    texts: {
      "streams.py": text,
      ...Object.fromEntries(streamRuntime.map((name) => [name, runtimeSource(`python/runtime/${name}`)])),
    },
    exported: families
      .flatMap(({ family: { typeName } }) => [`${snakeCase(typeName)}_decoder`, `read_${snakeCase(typeName)}s`])
      .concat(model.line === undefined ? [] : ["to_line"]),
  };
}

function familyFunctions(model: Model, family: Family, { maxSize = defaultMaxSize, ...end }: FrameEnd): string {
  const { typeName } = family;
  const unlisted = unlistedOf(family, model.all);
  const [name, message] = [snakeCase(typeName), `messages.${className(typeName)}`];
  const type = isVersioned(model) ? `tuple[${message}, messages.ProtocolVersion]` : message;
  const table = endTableName(family);
  return `

${table} = json.loads(${jsonLiteral(jsonLines(end, 114))})


def ${name}_decoder(
    *, max_size: int = ${maxSize}, on_skip: SkipListener | None = None
) -> StreamDecoder[${type}]:
    """A decoder that is fed the bytes of a stream. It refuses a frame above \`\`max_size\`\` before it collects it.

    With \`\`on_skip(count, offset, reason)\`\` it reports bytes that are not a message, and finds the next frame.
    """
    return StreamDecoder(
        ${table}, codec.decode_${name}, max_size, on_skip${unlisted === undefined ? "" : `, messages.${className(unlisted.typeName)}`}
    )


def read_${name}s(
    source: ChunkSource, *, max_size: int = ${maxSize}, on_skip: SkipListener | None = None
) -> MessageReader[${type}]:
    """The messages of an \`\`asyncio.StreamReader\`\`, or of any asynchronous iterable of chunks.

    A bad frame, or an end within a frame, raises WireError after all earlier messages.
    """
    return MessageReader(
        source, ${name}_decoder(max_size=max_size, on_skip=on_skip)
    )
`;
}

export function endTableName({ typeName }: Family): string {
  return `_${snakeCase(typeName).toUpperCase()}_END`;
}

function lineFunction({ line }: Model): string {
  if (line === undefined) return "";
  return `

_LINE = json.loads(${jsonLiteral(jsonLines(line, 114))})


def to_line(frame: bytes) -> bytes:
    """The bytes that carry an encoded frame on the line. Raises WireError if the line cannot carry it."""
    return frame_on_line(_LINE, frame)
`;
}

export const streamRuntime: readonly string[] = ["stream_decoder.py", "stream_line.py", "stream_search.py"];
