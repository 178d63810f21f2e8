import { isDeepStrictEqual } from "node:util";
import { JsonWriter } from "../../../wire/json/json-writer.ts";
import type { JsonRecordShape } from "../../../wire/json/shapes.ts";
import type { ConversionFunctions, Way } from "./functions.ts";
import { Obstacle } from "./obstacle.ts";
import type { ConversionPlan, ConversionSite } from "./plan.ts";
import { SiteValues } from "./site-values.ts";

export type Fields = Record<string, unknown>;

/** Applies one conversion to one record. Its methods read `given`, change `copy`, and throw `Obstacle`. */
export class FieldConverter {
  readonly #site: ConversionSite;
  readonly #plan: ConversionPlan;
  readonly #functions: ConversionFunctions;
  readonly #values: SiteValues;
  /** The fields that only the older release has, those that only the newer one has, and those that become required. */
  readonly #removed: readonly string[];
  readonly #added: readonly string[];
  readonly #required: readonly string[];
  /** The arguments of `down`. */
  readonly #remaining: readonly string[];

  constructor(site: ConversionSite, plan: ConversionPlan, functions: ConversionFunctions) {
    const { from, to, replaced } = site;
    this.#site = site;
    this.#plan = plan;
    this.#functions = functions;
    this.#values = new SiteValues(site, plan);
    this.#removed = replaced.filter((field) => !to.includes(field));
    this.#added = to.filter((field) => !from.includes(field));
    this.#required = to.filter((field) => from.includes(field));
    this.#remaining = [...from.filter((field) => !replaced.includes(field)), ...to];
  }

  /** Returns what the author's function has returned. */
  up(given: Fields, copy: Fields): unknown {
    const { from, to, via, since } = this.#site;
    const output = this.#apply("up", from, given, to, copy);
    for (const field of this.#removed) copy[field] = undefined;
    for (const field of this.#required) {
      if (given[field] === undefined || given[field] === copy[field] || this.#agree([field], since, given, copy))
        continue;
      throw new Obstacle(`conversions.${via}.up changes a value of ${field}, which needs a new name for that`);
    }
    return output;
  }

  down(given: Fields, copy: Fields): void {
    const { replaced, via, since } = this.#site;
    if (this.#removed.length > 0 || (replaced.length > 0 && this.#functions.has(via, "down"))) {
      // A later release may have added an enum value or made a field optional, and `down` would take that for something else.
      if (this.#textOf(this.#remaining, since, given) === undefined)
        throw new Obstacle(`conversions.${via}.down was written for the values of release ${since}`);
      this.#apply("down", this.#remaining, given, replaced, copy);
    }
    this.leaveOut(copy);
  }

  /** Like `down`, for a value that the service will read again. */
  downAndBack(given: Fields, copy: Fields): void {
    const { to, via } = this.#site;
    this.down(given, copy);
    if (!this.#givesBack(given, copy))
      throw new Obstacle(`conversions.${via}.up would not give the same ${to.join(" and ")} back`);
  }

  /** For a reader that is older than all replaced fields. */
  leaveOut(copy: Fields): void {
    for (const field of this.#added) copy[field] = undefined;
  }

  /** Like `up`, but also throws if `down` is wrong, or at a loss that the author has not allowed. */
  upExactly(given: Fields, copy: Fields): void {
    const { via } = this.#site;
    const output = this.up(given, copy);
    if (this.#removed.length === 0) return;
    if (!this.#functions.has(via, "down")) this.#checkAllGiven(output);
    const loss = this.#functions.has(via, "down") ? this.#lossInRoundTrip(given, copy) : this.#totalLoss(given, copy);
    if (loss === undefined || this.#functions.rounds(via)) return;
    const cause = `${loss}; write rounds: true beside its up to allow that`;
    throw new Obstacle(`conversions.${via} rounds it`, { cause });
  }

  /** Without `down`, nothing else shows that `up` has forgotten an optional field. */
  #checkAllGiven(output: unknown): void {
    const { to, keys } = this.#site;
    if (to.length === 1) return;
    const missing = to.map((field) => keys[field] as string).find((key) => !(key in (output as Fields)));
    if (missing !== undefined) throw this.#wrongResult("up", `no ${missing}: give each field, even as undefined`);
  }

  /** The compiler accepts a function without `return` if its result is optional. */
  #totalLoss(given: Fields, copy: Fields): string | undefined {
    const hadValue = this.#removed.some((field) => given[field] !== undefined);
    return hadValue && this.#site.to.every((field) => copy[field] === undefined) ? "up returns nothing" : undefined;
  }

  #lossInRoundTrip(given: Fields, copy: Fields): string | undefined {
    const { via, since } = this.#site;
    const older = { ...copy };
    this.down(copy, older);
    const [before, after] = [given, older].map((record) => this.#textOf(this.#removed, since - 1, record));
    if (before !== undefined && after !== undefined && agreeInSignificantDigits(before, after)) return undefined;
    const cause = `up and down turn ${before} into ${after ?? "an invalid value"}`;
    // A difference is only a rounding if `up` gives the same new value again. Otherwise `down` is wrong, which `rounds`
    // does not excuse.
    if (after === undefined || !this.#givesBack(copy, older))
      throw new Obstacle(`conversions.${via}.down does not undo its up`, { cause });
    return cause;
  }

  #givesBack(newer: Fields, older: Fields): boolean {
    const { from, to, since } = this.#site;
    const again: Fields = {};
    this.#apply("up", from, older, to, again);
    return this.#agree(to, since, newer, again);
  }

  /** One field is passed as its value, and several as an object. */
  #apply(way: Way, inputs: readonly string[], given: Fields, outputs: readonly string[], copy: Fields): unknown {
    const { via, keys, skipsAbsent } = this.#site;
    const argumentOf = (field: string) => this.#values.argument(field, given[field], way === "up");
    const make = () =>
      inputs.length === 1
        ? argumentOf(inputs[0] as string)
        : Object.fromEntries(inputs.map((field) => [keys[field], argumentOf(field)]));
    const isAbsent = inputs.length === 1 && given[inputs[0] as string] === undefined;
    const output = skipsAbsent && isAbsent ? undefined : this.#functions.call(via, way, make);
    let unknown: string | undefined;
    if (outputs.length === 1) {
      if (skipsAbsent && !isAbsent && output === undefined) throw this.#wrongResult(way, "nothing");
      copy[outputs[0] as string] = output;
    } else {
      if (typeof output !== "object" || output === null) throw this.#wrongResult(way, "no object");
      for (const field of outputs) copy[field] = (output as Fields)[keys[field] as string];
      unknown = Object.keys(output).find((key) => !outputs.some((field) => keys[field] === key));
    }
    for (const field of outputs) unknown ??= this.#values.unknownIn(field, copy[field], way === "down");
    if (unknown !== undefined) throw this.#wrongResult(way, `the unknown field ${unknown}`);
    if (way === "up") for (const field of outputs) copy[field] = this.#values.upResult(field, copy[field]);
    return output;
  }

  #wrongResult(way: Way, what: string): Obstacle {
    return new Obstacle(`conversions.${this.#site.via}.${way} returns ${what}`);
  }

  #agree(fields: readonly string[], release: number, first: Fields, second: Fields): boolean {
    const text = this.#textOf(fields, release, first);
    return text !== undefined && text === this.#textOf(fields, release, second);
  }

  /** These fields as JSON, without what other releases have in them; `undefined` if they do not fit the release's types. */
  #textOf(names: readonly string[], release: number, record: Fields): string | undefined {
    const shapes = this.#plan.shapesIn[release] ?? {};
    const fields = (shapes[this.#site.record] as JsonRecordShape).fields.filter(({ name }) => names.includes(name));
    try {
      return new JsonWriter(shapes).value(record, { kind: "record", fields }, "");
    } catch {
      return undefined;
    }
  }
}

/** Compares JSON texts. A float holds 15 decimal digits, so `19.99 * 5` is 99.95, although it prints otherwise. */
function agreeInSignificantDigits(first: string, second: string): boolean {
  const shorten = (_: string, value: unknown) =>
    typeof value === "number" && !Number.isInteger(value) ? Number(value.toPrecision(15)) : value;
  return first === second || isDeepStrictEqual(JSON.parse(first, shorten), JSON.parse(second, shorten));
}
