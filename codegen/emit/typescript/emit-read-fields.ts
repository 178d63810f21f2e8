import type { Family } from "../../model/model.ts";
import { type CodecFunction, placeText, type Surroundings, throwIf } from "./codec-file.ts";
import type { Numbers } from "./earlier-parts.ts";
import { emitFieldReads } from "./emit-read.ts";
import { type MessageStep, messageIn } from "./frame-parts.ts";

/** The family whose messages are read or written. */
export type FamilySurroundings = Surroundings & { readonly family: Family };

/** What a message takes from the head of its frame, as parameters of its reader. */
export interface FromHead {
  /** Properties of the message: their names, types and parts. */
  readonly properties: readonly string[];
  /** `transaction: number` */
  readonly parameters: readonly string[];
  readonly numbers: Numbers;
  /** The parameters with the places of parts that a checksum covers. */
  readonly starts: ReadonlyMap<string, string>;
  /** Bits of the first byte that belong to the head. */
  readonly skippedBits: number;
}

const nothingFromHead: FromHead = {
  properties: [],
  parameters: [],
  numbers: new Map(),
  starts: new Map(),
  skippedBits: 0,
};

/** The function that reads the fields of a message: `readCreateSession(bytes, start, end)`. */
export function fieldsReader(
  surroundings: FamilySurroundings,
  { type }: MessageStep,
  head: FromHead = nothingFromHead,
): string {
  const { file, version, family } = surroundings;
  const layout = file.messageLayout(family, type.name, version);
  const name = file.nameFor(type.typeName + layout.suffix, `message ${type.typeName} ${layout.suffix}`);
  const message = messageIn(layout.version, family, type.name);
  return file.function(`read${name}`, () =>
    messageFunction({ ...surroundings, version: layout.version }, message, name, head),
  );
}

function messageFunction(
  surroundings: Surroundings,
  { type, parts }: MessageStep,
  functionName: string,
  { properties: given, parameters, ...before }: FromHead,
): CodecFunction {
  const { file, version } = surroundings;
  return {
    parameters: ["bytes: Uint8Array", "start: number", "end: number", ...parameters],
    returns: file.type(type.typeName),
    body: (writer) => {
      const owner = { pathPrefix: type.name, functionName, parts, isMessage: true };
      const isWhole = version.trailing === "refuse";
      const start = { base: "start", delta: 0 };
      const { properties, values, bits } = emitFieldReads(writer, surroundings, owner, start, isWhole, before);
      if (isWhole) {
        // A length of the fields bounds them, and they have reached its end.
        const place = values.end === "end" ? placeText(values.place) : values.end;
        if (bits) bits.requireEnd(type.name);
        // A last field that takes the rest of the frame leaves no bytes to refuse.
        else if (place !== "end")
          throwIf(writer, `${place} !== end`, `wire.trailingBytes("${type.name}", ${place}, end)`);
      }
      writer.writeLine(`return { ${[`type: "${type.name}"`, ...given, ...properties].join(", ")} };`);
    },
  };
}
