import { HexError } from "../hex/hex-error.ts";
import { parseHex } from "../hex/parse-hex.ts";
import type { FrameReading } from "../interpret/read-frame.ts";
import { isList, isRecord, type Value, type ValueRecord } from "../interpret/value.ts";
import { type Difference, propertyOf, shownValue } from "./difference.ts";
import { isObject } from "./frames-file.ts";
import { WireFacts } from "./wire-facts.ts";

/** The result of comparing a frame's value with its expected `meaning`. */
export interface Comparison {
  readonly difference: Difference | undefined;
  /** For each field that the meaning names differently: the name in the meaning, by the field's path. */
  readonly renamed: ReadonlyMap<string, string>;
}

/**
 * Compares a value with its expected meaning in JSON. It accepts equivalent forms: a tag or the name of its message, a
 * number or its name in an enum, bytes or their text. Numbers that are not part of the value, such as lengths and
 * flags, are compared with the wire. A field can have another name if its value is the same.
 */
export function compareMeaning(
  meaning: Readonly<Record<string, unknown>>,
  frame: Uint8Array,
  reading: FrameReading,
): Comparison {
  const { value, message } = reading;
  if (value === undefined) throw new Error("a frame with a problem has no value");
  const comparer = new Comparer(new WireFacts(frame, reading.parts));
  const difference = comparer.object(meaning, value, [message?.name ?? "frame", "frame"]);
  return { difference, renamed: comparer.renamed };
}

class Comparer {
  readonly #facts: WireFacts;
  readonly renamed = new Map<string, string>();

  constructor(facts: WireFacts) {
    this.#facts = facts;
  }

  /** `owners` are the paths under which the object's fields are looked up. */
  object(
    meaning: Readonly<Record<string, unknown>>,
    value: ValueRecord,
    owners: readonly string[],
  ): Difference | undefined {
    const left = new Map(Object.entries(value).filter(([name, part]) => name !== "type" && part !== undefined));
    const others: (readonly [string, unknown])[] = [];
    for (const [name, expected] of Object.entries(meaning)) {
      const found = left.get(name);
      left.delete(name);
      if (found === undefined) others.push([name, expected]);
      else {
        const difference = this.#value(expected, found, this.#pathOf(name, owners));
        if (difference !== undefined) return difference;
      }
    }
    for (const [name, expected] of others) {
      if (expected === null || this.#isSameOnWire(expected, this.#pathOf(name, owners))) continue;
      const same = [...left].find(([other, found]) => {
        return this.#value(expected, found ?? null, this.#pathOf(other, owners)) === undefined;
      });
      if (same !== undefined) {
        left.delete(same[0]);
        this.renamed.set(this.#pathOf(same[0], owners), name);
      } else if (!this.#isTag(expected, value, owners)) {
        const path = this.#pathOf(name, owners);
        const number = this.#facts.numberOf(path);
        const type = name === "type" && value["type"] !== undefined ? shownValue(value["type"]) : undefined;
        const found = number ?? type ?? "not there";
        return { path, problem: `is ${found}, expected ${shownValue(expected)}`, byte: this.#facts.byteOf(path) };
      }
    }
    for (const [name, found] of left) {
      if (found === null) continue;
      const path = this.#pathOf(name, owners);
      return {
        path,
        problem: `is ${shownValue(found)}, but the expected meaning does not have it`,
        byte: this.#facts.byteOf(path),
      };
    }
    return undefined;
  }

  #value(expected: unknown, found: Value, path: string): Difference | undefined {
    if (Array.isArray(expected) && isList(found)) return this.#list(expected, found, path);
    const isWhole = isObject(expected) && isRecord(found) && hexOf(expected) === undefined;
    if (isWhole) return this.object(expected, found, [path, `${path}.${String(propertyOf(found, "type"))}`]);
    if (this.#isSame(expected, found, path)) return undefined;
    const problem = `is ${shownValue(found)}, expected ${shownValue(expected)}`;
    return { path, problem, byte: this.#facts.byteOf(path) };
  }

  #list(expected: readonly unknown[], found: readonly Value[], path: string): Difference | undefined {
    for (const [index, one] of found.entries()) {
      if (index >= expected.length) break;
      const difference = this.#value(expected[index], one, `${path}[${index}]`);
      if (difference !== undefined) return difference;
    }
    if (expected.length === found.length) return undefined;
    const problem = `has ${found.length} elements, expected ${expected.length}`;
    return { path, problem, byte: this.#facts.byteOf(path) };
  }

  /** Whether something is the tag of a message or case, or its name. */
  #isTag(expected: unknown, value: ValueRecord, owners: readonly string[]): boolean {
    const tags = [...owners.flatMap((owner) => this.#facts.tagsOf(owner)), value["type"]];
    return tags.some((tag) => tag !== undefined && String(tag) === String(expected));
  }

  #isSame(expected: unknown, found: Value, path: string): boolean {
    if (expected === null || found === null) return expected === found;
    const isPlain = typeof found === "string" || typeof found === "number" || typeof found === "bigint";
    if (isPlain && String(found) === String(expected)) return true;
    if (typeof found === "number" && typeof expected === "number" && Math.fround(expected) === found) return true;
    if (found === expected) return true;
    // A case without fields can be given as just its tag.
    if (isRecord(found) && Object.keys(found).join() === "type") return this.#isTag(expected, found, [path]);
    const bytes = bytesOf(expected);
    if (found instanceof Uint8Array && bytes !== undefined && Buffer.compare(found, bytes) === 0) return true;
    return this.#isSameOnWire(expected, path);
  }

  /**
   * Compares with the number or bytes on the wire at a path. This also covers lengths, flags, constants and checksums.
   */
  #isSameOnWire(expected: unknown, path: string): boolean {
    const number = this.#facts.numberOf(path);
    const plain = typeof expected === "boolean" ? Number(expected) : expected;
    if (number !== undefined && String(plain) === String(number)) return true;
    const bytes = bytesOf(expected);
    return bytes !== undefined && this.#facts.hasBytes(path, bytes);
  }

  /** The path of a field under the first owner that has the field. */
  #pathOf(name: string, owners: readonly string[]): string {
    const paths = owners.map((owner) => `${owner}.${name}`);
    return paths.find((path) => this.#facts.byteOf(path) !== undefined) ?? paths[0] ?? name;
  }
}

/** The bytes of a text, or of `{ "hex": "…" }`. */
function bytesOf(expected: unknown): Uint8Array | undefined {
  if (typeof expected === "string") return Buffer.from(expected);
  const hex = isObject(expected) ? hexOf(expected) : undefined;
  try {
    return hex === undefined ? undefined : hex.trim() === "" ? new Uint8Array(0) : parseHex(hex);
  } catch (error) {
    // Invalid hexadecimal digits match nothing, so they are reported as a difference.
    if (error instanceof HexError) return undefined;
    throw error;
  }
}

function hexOf(expected: Readonly<Record<string, unknown>>): string | undefined {
  const { hex, ...others } = expected;
  return typeof hex === "string" && Object.keys(others).length === 0 ? hex : undefined;
}
