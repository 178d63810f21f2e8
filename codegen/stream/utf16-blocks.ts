import { encodeText } from "../model/encodings.ts";
import type { BytesStep } from "../model/model.ts";
import { type Block, only, type Statement, switchOn } from "./instructions.ts";
import { fixedNumber } from "./scalar-blocks.ts";

const readUnit: Statement = { op: "read", bits: 16, isSigned: false, order: "big" };

/** Skips a text in UTF-16 and the zero code unit that ends it. */
export const untilZeroUnit: Block = [
  fixedNumber(Number.MAX_SAFE_INTEGER),
  { op: "loop", size: 0, body: [readUnit, ...switchOn([{ ranges: only(0), body: [{ op: "last" }] }], [])] },
];

/**
 * Skips such a text, and stores in each register the index of the text in that register's list. It compares unit by
 * unit, because every `read` moves the mark at which `match` would begin.
 */
export function matchUnits({ encoding }: BytesStep, registers: ReadonlyMap<string, readonly string[]>): Block {
  const store = (text: string | undefined): Block =>
    [...registers].flatMap(([name, texts]): Block => {
      const index = text === undefined ? -1 : texts.indexOf(text);
      return [fixedNumber(index === -1 ? texts.length : index), { op: "store", name }];
    });
  const unitOf = (text: string, at: number): number => {
    const [first = 0, second = 0] = encodeText(text, encoding)?.slice(2 * at) ?? [];
    return first * 256 + second;
  };
  const match = (texts: readonly string[], at: number): Block => {
    const cases = [...new Set([0, ...texts.map((text) => unitOf(text, at))])].map((unit) => {
      const rest = texts.filter((text) => unitOf(text, at) === unit);
      const body = unit === 0 ? store(rest.find(({ length }) => length === at)) : match(rest, at + 1);
      return { ranges: only(unit), body };
    });
    return [readUnit, ...switchOn(cases, [...untilZeroUnit, ...store(undefined)])];
  };
  return match([...new Set([...registers.values()].flat())], 0);
}
