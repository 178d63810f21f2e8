import { type Crc, crcText } from "./checksums.ts";

/** Why a text is not a valid CRC, and how to fix it. */
export interface CrcProblem {
  readonly problem: string;
  readonly hint: string;
}

/**
 * Parses the text between the brackets of `crc(…)`. All parameters are required, because no default is right for most
 * CRCs. A line from a catalogue also has `check` and `residue`, which are verified, and `name`, which is only a label.
 */
export function parseCrc(text: string): Crc | CrcProblem {
  const given = new Map<string, string>();
  for (const word of text.replaceAll(/ *= */g, "=").match(/[^ ,]+/g) ?? []) {
    const [, key = "", value = ""] = /^(\w+)=(.*)$/.exec(word) ?? [];
    if (key === "name") continue;
    if (!keys.includes(key) && key !== "check" && key !== "residue")
      return { problem: `"${word}" is not a parameter of a CRC`, hint };
    if (given.has(key)) return { problem: `${key} is given twice`, hint };
    const [form, what] = key.startsWith("ref") ? [/^(?:true|false)$/, "true or false"] : [number, "a number"];
    if (!form.test(value)) return { problem: `${key} is ${what}, not "${value}"`, hint };
    given.set(key, value);
  }
  const missing = keys.filter((key) => !given.has(key));
  if (missing.length > 0) return { problem: `the CRC lacks ${missing.join(", ")}`, hint };
  const numberOf = (key: string) => BigInt(given.get(key) ?? 0);
  const width = Number(numberOf("width"));
  if (width < 1 || width > 64) return { problem: `a CRC has 1 to 64 bits, not ${width}`, hint };
  const wide = ["poly", "init", "xorout", "check", "residue"].find((key) => numberOf(key) >> BigInt(width) > 0n);
  if (wide !== undefined)
    return {
      problem: `${wide} has more than ${width} bits`,
      hint:
        wide === "poly"
          ? "leave its highest term out"
          : `write at most 0x${((1n << BigInt(width)) - 1n).toString(16)}, or correct width`,
    };
  if (numberOf("poly") % 2n === 0n)
    return {
      problem: "poly lacks the term 1, so it is probably reversed",
      hint: "write its usual form, and refin=true",
    };
  const [refin, refout] = [given.get("refin") === "true", given.get("refout") === "true"];
  const crc: Crc = {
    kind: "crc",
    width,
    poly: numberOf("poly"),
    init: numberOf("init"),
    refin,
    refout,
    xorout: numberOf("xorout"),
  };
  for (const [key, computed] of Object.entries(testValuesOf(crc))) {
    if (!given.has(key) || numberOf(key) === computed) continue;
    const problem = `these parameters give ${key}=0x${computed.toString(16)}, not ${given.get(key)}`;
    return { problem, hint: "compare each of them with the catalogue" };
  }
  return crc;
}

/**
 * Computes the test values that catalogues list: the CRC of `123456789`, and the register after a frame with its
 * correct CRC.
 */
function testValuesOf({ width, poly, init, refin, refout, xorout }: Crc): Readonly<Record<string, bigint>> {
  const digits = (number: bigint, count: number, isReversed: boolean) => {
    const all = [...number.toString(2).padStart(count, "0")];
    return isReversed ? all.reverse() : all;
  };
  const registerAfter = (start: bigint, bits: readonly string[]) => {
    const step = (register: bigint, bit: string) =>
      BigInt.asUintN(width, register << 1n) ^ (register >> BigInt(width - 1) === BigInt(bit) ? 0n : poly);
    return BigInt(`0b${digits(bits.reduce(step, start), width, refout).join("")}`);
  };
  const text = [..."123456789"].flatMap((digit) => digits(BigInt(digit.charCodeAt(0)), 8, refin));
  return { check: registerAfter(init, text) ^ xorout, residue: registerAfter(0n, digits(xorout, width, refout)) };
}

const keys = ["width", "poly", "init", "refin", "refout", "xorout"];
const number = /^(?:0x[0-9a-fA-F]{1,17}|[0-9]{1,20})$/;
const hint = `write ${crcText({ kind: "crc", width: 8, poly: 7n, init: 0n, refin: false, refout: false, xorout: 0n })}`;
