import { type Crc, crcText } from "./checksums.ts";

/** Why a text gives no CRC, and what to write. */
export interface CrcProblem {
  readonly problem: string;
  readonly hint: string;
}

/** Reads what stands between the brackets of `crc(…)`. All parameters are required, because no default is right for most CRCs. */
export function parseCrc(text: string): Crc | CrcProblem {
  const given = new Map<string, string>();
  for (const word of text.replaceAll(/ *= */g, "=").match(/[^ ,]+/g) ?? []) {
    const [, key = "", value = ""] = /^(\w+)=(.*)$/.exec(word) ?? [];
    if (!keys.includes(key)) return { problem: `"${word}" is no parameter of a CRC`, hint };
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
  const wide = ["poly", "init", "xorout"].find((key) => numberOf(key) >> BigInt(width) > 0n);
  if (wide !== undefined)
    return {
      problem: `${wide} has more than ${width} bits`,
      hint: wide === "poly" ? "leave its highest term out" : hint,
    };
  if (numberOf("poly") % 2n === 0n)
    return {
      problem: "poly lacks the term 1, so it is probably reversed",
      hint: "write its usual form, and refin=true",
    };
  const [refin, refout] = [given.get("refin") === "true", given.get("refout") === "true"];
  return {
    kind: "crc",
    width,
    poly: numberOf("poly"),
    init: numberOf("init"),
    refin,
    refout,
    xorout: numberOf("xorout"),
  };
}

const keys = ["width", "poly", "init", "refin", "refout", "xorout"];
const number = /^(?:0x[0-9a-fA-F]{1,17}|[0-9]{1,20})$/;
const hint = `write ${crcText({ kind: "crc", width: 8, poly: 7n, init: 0n, refin: false, refout: false, xorout: 0n })}`;
