import { BitWriter } from "../../interpret/bits.ts";
import { isRecord, type ValueRecord, WrittenMessage } from "../../interpret/value.ts";
import { writeNested } from "../../interpret/write-frame.ts";
import type { BytesStep, NumberStep, Plain, VersionModel } from "../../model/model.ts";
import { containsMessages } from "../../model/step-search.ts";
import { refusedTag } from "../../model/unused-tag.ts";
import { choiceOf } from "../../plan/frame-parts.ts";
import { type BrokenValue, brokenValue } from "./broken-values.ts";
import type { RefusalRule } from "./refusal-rules.ts";
import type { ValueSite } from "./variations.ts";
import { contentOf, encoded, isField, type VectorMessage, type VectorSource } from "./vector-source.ts";

/** Nested messages as bytes, each with one defect. */
export class NestedMessages {
  readonly #source: VectorSource;

  constructor(source: VectorSource) {
    this.#source = source;
  }

  refused({ step, value, message }: ValueSite): readonly BrokenValue[] {
    if (contentOf(step, this.#source.version).kind !== "held" || !isRecord(value)) return [];
    const bytes = this.#written(message.family, value);
    return [
      ...this.#wrongTags(message.family, value, bytes),
      broken("held-truncated", value, bytes.slice(0, -1), "The message inside lacks its last byte."),
      ...(this.#source.version.trailing === "skip" ? [] : [followed(value, bytes, "A byte after the message inside.")]),
    ];
  }

  /** Variations with extra bytes after the inner message, if the frame allows them. */
  lenient({ step, value, message }: ValueSite): readonly BrokenValue[] {
    const { version, families } = this.#source;
    if (version.trailing === "refuse" || contentOf(step, version).kind !== "held" || !isRecord(value)) return [];
    const bytes = this.#written(message.family, value);
    const inner = families.get(message.family)?.find(({ name }) => name === value["type"]);
    // If the last field is a `rest`, the extra bytes belong to it and make another message.
    if (inner !== undefined && endsInRest(inner, version)) return [];
    return [followed(value, bytes, "A byte after the message inside is ignored.")];
  }

  #written(family: string, value: ValueRecord): Uint8Array {
    return writeNested(this.#source.version, family, value, this.#source.functions);
  }

  /** The bytes of a message in nested form, even if it may not be nested. */
  #asNested(family: string, value: ValueRecord): Uint8Array | undefined {
    const frame = encoded(this.#source, family, value);
    const tag = frame?.parts.find(({ kind }) => kind === "tag");
    return tag === undefined ? undefined : frame?.bytes.slice(tag.bit / 8);
  }

  #wrongTags(family: string, value: ValueRecord, bytes: Uint8Array): readonly BrokenValue[] {
    const { version, families, examples } = this.#source;
    const messages = families.get(family) ?? [];
    const found = version.families.find(({ name }) => name === family);
    const by = found?.held?.by;
    const holder = messages.find(({ parts }) => parts.some(({ step }) => containsMessages(step, version)));
    const example = holder && examples.ofMessage(family, holder.name)[0]?.value;
    const nested = example && this.#asNested(family, example);
    const choice = found && choiceOf(found.frame);
    const unused = choice && refusedTag(choice);
    const tag = by?.kind === "prefix" && unused !== undefined ? tagBytes(by.tag, unused) : undefined;
    const none = "A tag that no message has.";
    const holds = "A message that holds messages cannot be inside of one.";
    return [
      ...(tag === undefined ? [] : [broken("held-tag", value, Uint8Array.from([...tag, ...bytes]), none)]),
      ...(nested === undefined ? [] : [{ ...broken("held-tag", value, nested, holds), id: "/held-holder" }]),
    ];
  }
}

function broken(rule: RefusalRule, message: ValueRecord, bytes: Uint8Array, note: string): BrokenValue {
  return brokenValue(rule, rule, new WrittenMessage(message, bytes), note);
}

function followed(message: ValueRecord, bytes: Uint8Array, note: string): BrokenValue {
  return broken("held-trailing", message, Uint8Array.from([...bytes, 0]), note);
}

/** Whether bytes after a message would belong to its last field. */
function endsInRest({ parts }: VectorMessage, version: VersionModel): boolean {
  const last = parts.findLast(isField);
  const base = last && contentOf(last.step, version);
  return (base?.kind === "bytes" || base?.kind === "list") && base.extent.kind === "end";
}

export function tagBytes(step: NumberStep | BytesStep, tag: Plain): Uint8Array {
  const writer = new BitWriter();
  if (step.kind === "number") writer.integer(BigInt(tag), step.bits, step.order);
  else {
    const text = Buffer.from(String(tag), "latin1");
    if (step.extent.kind === "prefix") writer.integer(BigInt(text.length), step.extent.number.bits, "big");
    writer.put(text);
    if (step.extent.kind === "fixed") writer.put(new Uint8Array(step.extent.count - text.length).fill(step.fill ?? 0));
  }
  return writer.bytes();
}
