import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Model } from "../../codegen/model/model.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { documentOf } from "./document-of.ts";

/** Each kind of line, with the frame `01 00 7e c0 11` as that line carries it. */
export const lines: readonly (readonly [line: string, sent: string])[] = [
  ["escaping: slip", "c001007edbdc11c0"],
  ["escaping: hdlc, escaped: [0x11]", "7e01007d5ec07d317e"],
  ["escaping: cobs", "0201047ec01100"],
  ["delimiter: [13, 10]", "01007ec0110d0a"],
];

/** A schema whose message `Data` has the tag 1 and any bytes. A `Hello` with the tag 2 and a number can come first. */
export function lineSchema(line: string): string {
  return `protocol: serial
doc: Frames on a line.
frame: { tag: u8, line: { ${line} }, openings: { packet: [greeting] } }
messages:
  packet:
    Data: { tag: 1, doc: Any., fields: { data: { type: bytes<rest>, example: { hex: 00 7e c0 11 }, doc: Any. } } }
  greeting:
    Hello: { tag: 2, doc: Any., fields: { number: { type: u8, example: 7, doc: Any. } } }
`;
}

export function lineModel(line: string): Model {
  return lowerSchema(documentOf(lineSchema(line)));
}

/**
 * A schema whose family `packet` has the message `Data`, with the tag 1 and any bytes. Further messages and families can follow.
 * The messages can begin with another `Data`.
 */
export function dataSchema(protocol: string, frame: string, messages = "", families = ""): SchemaDocument {
  const data = "Data: { tag: 1, doc: Any., fields: { data: { type: bytes<rest>, example: a, doc: Any. } } }";
  const all = `packet: { ${messages.startsWith("Data:") ? "" : `${data}, `}${messages} }, ${families}`;
  return documentOf(`protocol: ${protocol}\ndoc: A test.\nframe: { ${frame} }\nmessages: { ${all} }`);
}
