import { charactersOf, escapedUtf8 } from "../../model/encodings.ts";
import type { Model } from "../../model/model.ts";
import { pascalCase } from "../../model/naming.ts";
import { compilePattern } from "../../patterns/compile-pattern.ts";
import { parsePattern } from "../../patterns/parse-pattern.ts";
import { planChecksum } from "../../plan/checksums.ts";
import type { DecoderPlan } from "../../plan/decoder-operations.ts";
import type { EncoderProgram } from "../../plan/encoder-program.ts";
import { planDecoder } from "../../plan/plan-decoder.ts";
import { planEncoderProgram } from "../../plan/plan-encoder-program.ts";
import type { ScalePlan } from "../../plan/scales.ts";
import { reference } from "./expressions.ts";
import { Scope, valueName } from "./names.ts";
import { floatText, type Lines, quoted } from "./rust-text.ts";
import type { RustTypes } from "./rust-types.ts";
import { Spelling, type Value } from "./spelling.ts";

/** Collects the contents of `codec.rs`. A function or constant is emitted only if something uses it. */
export class CodecFile {
  readonly model: Model;
  readonly decoders: DecoderPlan;
  readonly encoders: EncoderProgram;
  readonly spelling: Spelling;
  /** The files of the runtime that the codec needs. */
  readonly runtime: Set<string> = new Set(["wire"]);
  readonly #scope = new Scope();
  readonly #items = new Map<string, { readonly name: string; lines: Lines }>();

  constructor(model: Model, types: RustTypes) {
    this.model = model;
    this.decoders = planDecoder(model);
    this.encoders = planEncoderProgram(model, types.shapes);
    this.spelling = new Spelling(types, "m::");
  }

  /** The items in order. Each follows the first item that uses it. */
  get items(): readonly Lines[] {
    return [...this.#items.values()].map(({ lines }) => lines);
  }

  /** Returns the name of a function or constant, and prints it on first use. */
  item(key: string, wanted: string, print: (name: string) => Lines): string {
    let item = this.#items.get(key);
    if (item === undefined) {
      item = { name: this.#scope.declare(wanted), lines: [] };
      this.#items.set(key, item);
      item.lines = print(item.name);
    }
    return item.name;
  }

  /** The condition that a text does not match a pattern. */
  mismatch(pattern: string, value: Value): string {
    this.runtime.add("pattern");
    const name = this.item(`pattern ${pattern}`, "matches_pattern", (own) => {
      const { registers, program } = compilePattern(parsePattern(pattern));
      // Repetition counts are capped, because no text is long enough to tell a greater count from the cap.
      const steps = program.map(
        ({ name: op, operands }) =>
          `        (Op::${pascalCase(op)}, &[${operands.map((one) => Math.min(one, 2 ** 31 - 1)).join(", ")}]),`,
      );
      return [
        `// ${quoted(pattern)}`,
        `fn ${own}(text: &str) -> bool {`,
        "    use super::pattern::{matches, Op, Step};",
        ...["    const STEPS: &[Step] = &[", ...steps, "    ];", `    matches(STEPS, ${registers}, text)`, "}"],
      ];
    });
    return `!${name}(${reference(this.spelling.subject(value).replace(/^&\*/, ""))})`;
  }

  /** The constant for an encoding of texts, with the methods `text` and `bytes`. */
  encoding(encoding: string): string {
    this.runtime.add("encoding");
    return this.item(`encoding ${encoding}`, encoding.replaceAll(/\W/g, "_").toUpperCase(), (own) => {
      const half = charactersOf(encoding)?.map((unit) => `0x${unit.toString(16)}`);
      const other = encoding === escapedUtf8 ? "Escaped" : `Utf16 { is_big: ${encoding === "utf-16be"} }`;
      const kind = half === undefined ? other : `Single(&[${half.join(", ")}])`;
      return [`const ${own}: super::encoding::Encoding = super::encoding::Encoding::${kind};`];
    });
  }

  scale(plan: ScalePlan): string {
    this.runtime.add("scale");
    return this.item(`scale ${plan.parameters}`, "SCALE", (own) => [
      `// ${plan.formula}`,
      `const ${own}: super::scale::Scale = super::scale::${scaleText(plan)};`,
    ]);
  }

  /** The checksum of some bytes. A custom checksum can have any type, and all built-in ones are `u64`. */
  checksum(name: string, bytes: string): string {
    const plan = planChecksum(name);
    if (plan.kind === "own") return `super::functions::${valueName(name)}(${bytes})`;
    this.runtime.add("checksums");
    const { maker, parameters } = plan;
    const texts = parameters.map((one) => (typeof one === "bigint" ? `0x${one.toString(16)}` : one));
    if (maker !== "crc") return `super::checksums::${maker}(${[bytes, ...texts].join(", ")})`;
    const table = this.item(`checksum ${name}`, "CRC", (own) => [
      `// ${name}`,
      `static ${own}: super::checksums::Crc = super::checksums::Crc::new(${texts.join(", ")});`,
    ]);
    return `${table}.of(${bytes})`;
  }
}

/**
 * The inlining attributes. If all messages were inlined into their family's function, a small message would have to save as
 * many registers as the largest.
 */
export const inlining: Readonly<Record<"family" | "message" | "type", Lines>> = {
  family: ["#[inline(always)]"],
  message: ["#[inline(never)]"],
  type: [],
};

export function scaleText({ parameters }: ScalePlan): string {
  return `Scale::new(${parameters.map((one) => floatText(one)).join(", ")})`;
}
