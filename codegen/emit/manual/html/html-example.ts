import type { FramePart } from "../../../interpret/frame-part.ts";
import type { ExampleBlock } from "../block.ts";
import { prosePhrase } from "../prose.ts";
import { startText } from "../sizes.ts";
import { escapeHtml, phraseHtml } from "./html-text.ts";

/** A frame in hexadecimal, and a table that explains each part. */
export function exampleHtml({ caption, frame, reading }: ExampleBlock): string {
  const said = new Set<string>();
  const rows = reading.parts.map((part) => {
    const doc = part.path.startsWith("frame.") ? "" : firstSentence(part.doc ?? "");
    const isNew = !said.has(doc);
    said.add(doc);
    return partRow(part, frame, isNew ? doc : "");
  });
  return [
    `<figure class="example"><figcaption>${escapeHtml(caption)}</figcaption>`,
    `<pre class="dump" tabindex="0">${dumpHtml(reading.parts, frame)}</pre>`,
    `<div class="scroll" tabindex="0" role="region" aria-label="${escapeHtml(caption)}"><table class="parts">`,
    "<thead><tr>",
    ...["Byte", "Holds", "Field", "Value"].map((title) => `<th scope="col">${title}</th>`),
    `</tr></thead><tbody>${rows.join("")}</tbody></table></div></figure>`,
  ].join("");
}

function partRow({ bit, bitCount, bytes, path, text }: FramePart, frame: Uint8Array, doc: string): string {
  const held = bytes.length === 0 && bitCount > 0 ? bitsOf(frame, bit, bitCount) : hexOf(bytes);
  const value = escapeHtml(text) + (doc === "" ? "" : ` <small>${phraseHtml(prosePhrase(doc))}</small>`);
  return `<tr><td>${startText(bit)}</td><td>${held}</td><td>${pathHtml(path)}</td><td>${value}</td></tr>`;
}

/** A path that a narrow column may break before a name or an index. */
function pathHtml(path: string): string {
  return escapeHtml(path).replace(/(?!^)(?=[.[])/g, "<wbr>");
}

/**
 * The frame with its parts marked: in hexadecimal, and bit by bit where parts share a byte. Bits up to the end of the frame have a line
 * of their own.
 */
function dumpHtml(parts: readonly FramePart[], frame: Uint8Array): string {
  const stretches = fixedRunsOf(parts);
  let html = "";
  let count = 0;
  for (const [index, stretch] of stretches.entries()) {
    const isTail = index > 0 && index === stretches.length - 1 && !isWhole(stretch);
    if (isTail) count = 0;
    html += index === 0 ? "" : isTail ? "\n" : " ";
    for (const part of stretch) html += span(count++, partHtml(part, stretch, frame));
  }
  return html;
}

function partHtml({ bit, bitCount }: FramePart, stretch: readonly FramePart[], frame: Uint8Array): string {
  if (isWhole(stretch)) return hexOf(frame.subarray(bit / 8, (bit + bitCount) / 8));
  const isFirst = stretch[0]?.bit === bit;
  return (bit % 8 === 0 && !isFirst ? " " : "") + bitsOf(frame, bit, bitCount);
}

/** Puts parts together that share bytes. */
function fixedRunsOf(parts: readonly FramePart[]): readonly (readonly FramePart[])[] {
  const stretches: FramePart[][] = [];
  let end = 0;
  for (const part of parts.filter(({ bitCount }) => bitCount > 0)) {
    if (end % 8 === 0) stretches.push([]);
    stretches.at(-1)?.push(part);
    end = part.bit + part.bitCount;
  }
  return stretches;
}

function isWhole([first, ...others]: readonly FramePart[]): boolean {
  return others.length === 0 && first !== undefined && first.bitCount % 8 === 0;
}

function span(index: number, text: string): string {
  return index % 2 === 0 ? `<span>${text}</span>` : `<b>${text}</b>`;
}

function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");
}

/** Some bits of the frame, with a space before each byte. */
function bitsOf(frame: Uint8Array, start: number, count: number): string {
  return Array.from({ length: count }, (_, index) => {
    const bit = start + index;
    const digit = ((frame[bit >> 3] ?? 0) >> (7 - (bit & 7))) & 1;
    return index > 0 && bit % 8 === 0 ? ` ${digit}` : String(digit);
  }).join("");
}

function firstSentence(doc: string): string {
  const text = doc.replaceAll(/\s+/g, " ").trim();
  return /^.*?[.!?](?= \p{Lu}|$)/u.exec(text)?.[0] ?? text;
}
