import { createRequire } from "node:module";
import runtime from "kaitai-struct";
import compiler from "kaitai-struct-compiler";
import { parse } from "yaml";
import type { Reading } from "./reading.ts";

/** Reads a frame with a reader from Kaitai Struct. Throws the reader's errors. */
export type KaitaiReader = (frame: Uint8Array) => Reading;

/** Compiles a .ksy to JavaScript, in this process. */
export async function kaitaiReader(ksy: string): Promise<KaitaiReader> {
  const read = await kaitaiObjects(ksy);
  return (frame) => readingOf(read(frame));
}

/** Like `kaitaiReader`, with the objects of the reader. They have computed values too. */
export async function kaitaiObjects(ksy: string): Promise<(frame: Uint8Array) => object> {
  makeRuntimeExact();
  const parsed: { readonly meta: { readonly id: string } } = parse(ksy);
  const files = Object.values(await compileKsy("javascript", parsed));
  const module = { exports: {} as Record<string, new (stream: object) => object> };
  for (const text of files) new Function("exports", "module", "require", text)(module.exports, module, require);
  const Reader = Object.values(module.exports).find((value) => typeof value === "function");
  if (Reader === undefined) throw new Error(`${parsed.meta.id} became ${Object.keys(module.exports).join()}`);
  return (frame) => new Reader(new KaitaiStream(Uint8Array.from(frame).buffer));
}

/**
 * Compiles a parsed .ksy. The error contains the compiler's message, which the compiler hides for unexpected errors.
 */
export async function compileKsy(
  language: string,
  ksy: unknown,
  using: Pick<typeof compiler, "compile"> = compiler,
): Promise<Readonly<Record<string, string>>> {
  try {
    return await using.compile(language, ksy, null, false);
  } catch (error) {
    throw new Error(`${language}: ${String(error)} ${String(Reflect.get(Object(error), "jl_Throwable__f_e") ?? "")}`);
  }
}

function readingOf(value: unknown): Reading {
  if (value instanceof Uint8Array) return `x${Buffer.from(value).toString("hex")}`;
  if (typeof value === "string") return `x${Buffer.from(value).toString("hex")}`;
  if (typeof value === "boolean") return value ? "1" : "0";
  if (Array.isArray(value)) return value.map(readingOf);
  if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0" : String(value);
  const members = Object.entries(value).filter(([id, member]) => !id.startsWith("_") && member !== undefined);
  return Object.fromEntries(members.map(([id, member]) => [id, readingOf(member)]));
}

/**
 * Corrects four flaws of the runtime: it reads 64-bit numbers as floating point, reads negative ones wrongly if the
 * lower half is below 2^31, drops a byte order mark at the start of a text, and refuses bit fields of more than 32 bits.
 */
function makeRuntimeExact(): void {
  const { prototype } = KaitaiStream;
  const reader = (read: (view: DataView, at: number) => bigint) =>
    function (this: Int64Stream): number | bigint {
      this.ensureBytesLeft(8);
      const value = read(this._dataView, this.pos);
      this.pos += 8;
      // Generated readers compare with numbers in `switch`.
      return Number.isSafeInteger(Number(value)) ? Number(value) : value;
    };
  prototype["readS8be"] = reader((view, at) => view.getBigInt64(at));
  prototype["readU8be"] = reader((view, at) => view.getBigUint64(at));
  prototype["readS8le"] = reader((view, at) => view.getBigInt64(at, true));
  prototype["readU8le"] = reader((view, at) => view.getBigUint64(at, true));
  const wide = (read: BitReader, isBig: boolean) =>
    function (this: unknown, count: number): number | bigint {
      if (count <= 32) return read.call(this, count);
      const [first, second] = [BigInt(read.call(this, count - 32)), BigInt(read.call(this, 32))];
      const value = isBig ? (first << 32n) | second : (second << BigInt(count - 32)) | first;
      return Number.isSafeInteger(Number(value)) ? Number(value) : value;
    };
  Object.assign(prototype, { readBitsIntBe: wide(readBitsIntBe, true), readBitsIntLe: wide(readBitsIntLe, false) });
  const text = (bytes: Uint8Array, encoding: string) => new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes);
  Reflect.set(KaitaiStream, "bytesToStr", text);
}

interface Int64Stream {
  readonly _dataView: DataView;
  pos: number;
  ensureBytesLeft(count: number): void;
}

const require = createRequire(import.meta.url);
/** The package's own types lack the constructor and the methods. */
const KaitaiStream = runtime.KaitaiStream as unknown as {
  new (bytes: ArrayBufferLike): object;
  readonly prototype: Record<string, (this: Int64Stream) => number | bigint>;
};
type BitReader = (this: unknown, count: number) => number;
const { readBitsIntBe, readBitsIntLe } = KaitaiStream.prototype as unknown as Record<
  `readBitsInt${"Be" | "Le"}`,
  BitReader
>;
