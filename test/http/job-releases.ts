import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ApiDefinition } from "hawser/http";
import { generate } from "../../codegen/generate.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import type { Message } from "../../runtime/service/machine/definition.ts";

export type AnyMessage = Message & Readonly<Record<string, unknown>>;

type Encoder = { encode(message: AnyMessage): Uint8Array };
type Decoder = { decode(frame: Uint8Array): AnyMessage; readonly versions?: readonly number[] };

/** The generated code of one release of a shop. */
export interface Release {
  readonly api: ApiDefinition;
  clientCodec(version: number): { command: Encoder; result: Decoder; work: Decoder; workResult: Encoder };
}

/**
 * Generates and loads a release. Version 2 gives a charge a currency, which version 1 can say only if it is the default. It
 * also adds a field to the answer to a letter, and an ignorable one to that to a charge. `more` is added to the schema.
 */
export async function release(version: 1 | 2, more = ""): Promise<Release> {
  const lines = SCHEMA.split("\n").filter((line) => version === 2 || !/since: 2|^ {2}2:/.test(line));
  const loaded = loadSchema(lines.join("\n") + more, "shop.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  const folder = mkdtempSync(join(import.meta.dirname, "../tmp-"));
  try {
    const options = { wireImport: "hawser/wire", importExtension: ".ts", sourceName: "shop.yaml" } as const;
    const files = generate(loaded.document, { ...options, emit: ["typescript"] });
    for (const { name, text } of files) writeFileSync(join(folder, name), text);
    const { api } = await import(join(folder, "http.ts"));
    const { clientCodec } = await import(join(folder, "codec.ts"));
    return { api, clientCodec };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const SCHEMA = `protocol: shop
doc: A shop.
versions:
  1: { status: draft, packing: byte, doc: Old. }
  2: { status: draft, packing: byte, doc: New. }
frame: { version: u8, tag: u8 }
types:
  Label: { type: string<u8>, example: a, doc: Any text. }
  Amount: { type: u32, example: 1, doc: Any number. }
messages:
  command:
    Add: { tag: 1, doc: A message., fields: { kind: Label, name: Label, currency: Label?, timeoutMs: Amount?, count: Amount? } }
  result:
    Added: { tag: 1, doc: A message. }
  work:
    Charge:
      tag: 1
      doc: A message.
      fields:
        name: Label
        currency: { type: Label, since: 2, default: EUR }
    Letter: { tag: 2, doc: A message., fields: { name: Label } }
  workResult:
    Charged:
      tag: 1
      doc: A message.
      fields:
        receipt: Label?
        note: { type: Label?, since: 2, ignorable: true }
    Sent:
      tag: 2
      doc: A message.
      fields:
        postage: Amount
        tracking: { type: Label?, since: 2 }
flows:
  add: { ask: Add, answer: [Added] }
  charge: { ask: Charge, answer: [Charged] }
  letter: { ask: Letter, answer: [Sent] }
`;
