/**
 * Tests generated codecs with vectors. Arguments: `CODEC VECTORS [CODEC VECTORS …]`, each a file and a directory.
 * Prints the number of vectors that have given the expected outcome. A codec may instead say that it must be generated again.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

interface Vector {
  readonly id: string;
  readonly family: string;
  readonly version: number;
  readonly hex: string;
  /** Set if encoders never write these bytes, but decoders accept them. */
  readonly decodeOnly?: boolean;
  /** The expected error code of invalid bytes. */
  readonly code?: string;
}

type Codec = Readonly<Record<string, (argument: unknown, version: number) => unknown>>;

const paths = process.argv.slice(2);
let count = 0;
for (let index = 0; index < paths.length; index += 2) {
  const [path = "", directory = ""] = paths.slice(index);
  const codec: Codec = await import(pathToFileURL(path).href);
  for (const name of readdirSync(directory).filter((one) => !one.endsWith("-unencodable.json"))) {
    const { vectors }: { readonly vectors: readonly Vector[] } = JSON.parse(
      readFileSync(join(directory, name), "utf8"),
    );
    for (const vector of vectors) {
      const { code, hex, decodeOnly } = vector;
      const expected = code ?? (decodeOnly ? "taken" : hex);
      const found = outcome(codec, vector);
      if (found.endsWith("run hawser generate")) continue;
      if (found !== expected) throw new Error(`${path}, ${vector.id}: ${found}, where ${expected} was expected`);
      count += 1;
    }
  }
}
console.log(`${count} vectors`);

/** The error code for the bytes, or the result of decoding and encoding them. */
function outcome(codec: Codec, { family, version, hex, decodeOnly }: Vector): string {
  const name = `${family.slice(0, 1).toUpperCase()}${family.slice(1)}Message`;
  let decoded: unknown;
  try {
    decoded = codec[`decode${name}`]?.(new Uint8Array(Buffer.from(hex, "hex")), version);
  } catch (error) {
    return error instanceof Error && "code" in error ? String(error.code) : String(error);
  }
  if (decodeOnly) return "taken";
  // If the bytes carry their version, the decoder returns it beside the message.
  const { message = decoded } = decoded as { readonly message?: unknown };
  try {
    return Buffer.from(codec[`encode${name}`]?.(message, version) as Uint8Array).toString("hex");
  } catch (error) {
    return String(error);
  }
}
