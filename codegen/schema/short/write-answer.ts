import { inStyleOf } from "../../text-file.ts";
import { DiagnosticSink } from "../diagnostics.ts";
import { readSchemaSource } from "../schema-source.ts";
import type { Choice } from "./next-release.ts";
import { listOf } from "./short-document.ts";

/**
 * Writes the answer to a question into a short file, and changes nothing else. `value` is YAML. Returns `undefined` if the
 * definition is in another file.
 */
export function withAnswer(text: string, choice: Choice, value: string): string | undefined {
  const answered = withKey(text, choice, value);
  return answered && choice.via !== undefined ? withKey(answered, { ...choice, key: "via" }, choice.via) : answered;
}

function withKey(text: string, { at, key }: Choice, value: string): string | undefined {
  const source = readSchemaSource(text, new DiagnosticSink(text, ""));
  if (source === undefined || !source.has(at)) return undefined;
  const replace = (start: number, end: number, part: string) => text.slice(0, start) + part + text.slice(end);
  if (source.has(`${at}/${key}`)) {
    const { start, end } = source.value(`${at}/${key}`);
    const others = key === "replaces" ? listOf(source.dataAt(`${at}/${key}`)) : [];
    const rest = /\s*$/.exec(text.slice(start, end))?.[0];
    return replace(start, end, (others.length === 0 ? value : `[${[...others, value].join(", ")}]`) + rest);
  }
  const entry = `${key}: ${value}`;
  const data = source.dataAt(at);
  const { start, end } = source.value(at);
  if (data === null) {
    const colon = /^ *(: *(null|~)?)?/.exec(text.slice(source.key(at).end))?.[0].trimEnd() ?? "";
    return replace(source.key(at).end, source.key(at).end + colon.length, `: { ${entry} }`);
  }
  if (typeof data === "string") {
    if (/\/enum\/\d+$/.test(at)) return replace(start, end, `${data}: { ${entry} }`);
    const written = /[,[\]{}]/.test(data) ? JSON.stringify(data) : data;
    return replace(start, end, `{ ${at.startsWith("/timers/") ? "key" : "type"}: ${written}, ${entry} }`);
  }
  if (text[start] !== "{") {
    const margin = " ".repeat(start - text.lastIndexOf("\n", start) - 1);
    return inStyleOf(text, replace(start, start, `${entry}\n${margin}`).replaceAll("\r\n", "\n"));
  }
  // If the braces span several lines, the last entry may be followed by a comment, so insert at the start.
  const inner = text.slice(start + 1, end - 1);
  if (inner.includes("\n")) return replace(start + 1, start + 1, ` ${entry},`);
  return replace(start, end, `{ ${[inner.trim().replace(/,$/, ""), entry].filter(Boolean).join(", ")} }`);
}
