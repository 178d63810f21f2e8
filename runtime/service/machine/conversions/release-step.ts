/** Builds the function that takes one kind of message across one release, in one direction. */

import type { JsonRecordShape, JsonShape } from "../../../wire/json/shapes.ts";
import { isRecord } from "../../../wire/values.ts";
import type { Message, ServiceFamily } from "../definition.ts";
import { removedUpTo } from "../messages/removed-fields.ts";
import type { FormerDraft } from "../old-formats/former-draft.ts";
import { FieldConverter, type Fields } from "./field-converter.ts";
import type { ConversionFunctions } from "./functions.ts";
import { Obstacle } from "./obstacle.ts";
import type { ConversionPlan, ConversionSite, RemovalSite } from "./plan.ts";

/** `upExactly` is for the checks of an upgrade, and `downWithLoss` for the rows of a rollback. */
export type Direction = "up" | "upExactly" | "down" | "downWithLoss";

export interface ReleaseStep {
  readonly release: number;
  /** The conversions that it calls. A step that deals only with removed fields has none. */
  readonly conversions: readonly string[];
  /** Returns a changed copy. What does not fit the schema stays as it is, for the encoder to report. */
  readonly apply: (message: Message) => Message;
}

export interface StepContext {
  readonly plan: ConversionPlan;
  readonly functions: ConversionFunctions;
  readonly formerDraft: FormerDraft;
  readonly family: ServiceFamily;
  readonly direction: Direction;
}

/** `version` is that of the frame. Returns `undefined` if the release does not affect such a message. */
export function releaseStep(
  context: StepContext,
  record: string,
  version: number,
  release: number,
): ReleaseStep | undefined {
  const builder = new StepBuilder(context, release);
  const apply = builder.named(record, version) as ReleaseStep["apply"];
  return builder.hasEdits ? { release, conversions: [...builder.conversions], apply } : undefined;
}

type Change = (value: unknown) => unknown;
type Edit = (given: Fields, copy: Fields) => void;

/**
 * Below, `version` is the release in whose shape the frame knows a value. It is 0 for a value that the frame knows nothing of:
 * such a value is only a fallback on the way up, and is not needed on the way down.
 */
class StepBuilder {
  hasEdits = false;
  readonly conversions: Set<string> = new Set();
  readonly #context: StepContext;
  readonly #release: number;
  readonly #changes = new Map<string, Change>();

  constructor(context: StepContext, release: number) {
    this.#context = context;
    this.#release = release;
  }

  named(name: string, version: number): Change {
    const key = `${name} ${version}`;
    const known = this.#changes.get(key);
    if (known !== undefined) return known;
    // A type can contain itself.
    this.#changes.set(key, (value) => change(value));
    const shape = this.#context.plan.shapes[name];
    const change: Change = shape?.kind === "record" ? this.#record(name, shape, version) : this.#of(shape, version);
    this.#changes.set(key, change);
    return change;
  }

  #of(shape: JsonShape | undefined, version: number): Change {
    if (shape?.kind === "named") return this.named(shape.name, version);
    if (shape?.kind === "union") {
      const cases = new Map(Object.entries(shape.cases).map(([type, name]) => [type, this.named(name, version)]));
      return (value) => cases.get((value as Message | null)?.type ?? "")?.(value) ?? value;
    }
    const item = shape !== undefined && "item" in shape ? this.#of(shape.item, version) : unchanged;
    if (item === unchanged || shape?.kind === "nullable") return item;
    if (shape?.kind === "list") return (value) => (Array.isArray(value) ? value.map(item) : value);
    return (value) =>
      isRecord(value)
        ? Object.fromEntries(Object.entries(value as Fields).map(([key, entry]) => [key, item(entry)]))
        : value;
  }

  #record(record: string, { fields }: JsonRecordShape, version: number): Change {
    const { converted, removed } = this.#context.plan;
    const release = this.#release;
    const isHere = (site: ConversionSite | RemovalSite) => site.record === record && site.since === release;
    const own = [
      ...converted.filter(isHere).map((site) => this.#conversion(site, version)),
      ...removed.filter(isHere).flatMap((site) => this.#removal(site, version) ?? []),
    ];
    this.hasEdits ||= own.length > 0;
    // A field that only one of the two releases has never changes its shape here.
    const inner = fields.flatMap(({ name, shape, versions: { since = 1, removed: end = Infinity } = {} }): Edit[] => {
      const change =
        since < release && release < end ? this.#of(shape, this.#knownIn(record, name, version)) : unchanged;
      if (change === unchanged) return [];
      return [
        (given, copy) => {
          copy[name] = change(given[name]);
        },
      ];
    });
    const edits = [...inner, ...own];
    if (edits.length === 0) return unchanged;
    return (value) => {
      if (typeof value !== "object" || value === null) return value;
      // V8 is many times slower at adding a property to the result of a spread.
      const copy = Object.assign({}, value as Fields);
      for (const edit of edits) edit(value as Fields, copy);
      return copy;
    };
  }

  #conversion(site: ConversionSite, version: number): Edit {
    const { plan, functions, family, direction } = this.#context;
    const converter = new FieldConverter(site, plan, functions);
    this.conversions.add(site.via);
    if (direction === "up" || direction === "upExactly") return (given, copy) => converter[direction](given, copy);
    // Before the upgrade the service stores this release's values in the previous one, even those whose sources stay.
    const isStored = version === site.since - 1 && family !== "result" && family !== "queryResult";
    if (!isStored && !this.#isNeeded(site, version)) return (_, copy) => converter.leaveOut(copy);
    // An idempotency key stores the answer of a command, so only the answer of a query is never read again.
    const method = family === "queryResult" || direction === "downWithLoss" ? "down" : "downAndBack";
    return (given, copy) => converter[method](given, copy);
  }

  #removal(site: RemovalSite, version: number): Edit | undefined {
    const { record, field, since, isOptional, dropped } = site;
    const { family, direction, formerDraft } = this.#context;
    const isKnown = this.#knownIn(record, field, version) > 0;
    const refuse = (): never => {
      throw new Obstacle(`release ${since} has removed ${record}.${field}, and the schema does not list it as dropped`);
    };
    if (direction === "down" || direction === "downWithLoss") {
      // The release has said that it deletes the values of rows, so their absence is true.
      if (!isKnown || (family === "row" && isOptional && dropped === undefined)) return undefined;
      return (given, copy) => {
        if (given[field] !== undefined) return;
        const standIn = formerDraft.usesPlaceholder(site) ? site.placeholder : dropped;
        copy[field] = (standIn ?? refuse()).value;
      };
    }
    // A stored answer stays as its caller got it.
    if (family === "result") return undefined;
    // Before the upgrade a handler must store the same bytes as the previous release's code, and a migration may read the value.
    // A job drops it at once, because the leader gives it to a newer worker only if that changes nothing.
    if (family === "row" || (family !== "work" && isKnown && dropped !== undefined)) {
      return (_, copy) => {
        if (since <= removedUpTo()) copy[field] = undefined;
      };
    }
    return (given, copy) => {
      if (formerDraft.usesPlaceholder(site)) return;
      const isLost = isKnown && dropped === undefined && given[field] !== undefined;
      if (isLost && !formerDraft.hasStranded(site, family)) refuse();
      delete copy[field];
    };
  }

  /** The version in which a frame knows a field, directly or through the conversions before the release `end`. */
  #knownIn(record: string, field: string, version: number, end = this.#release): number {
    const { shapes, converted } = this.#context.plan;
    const { since = 1 } = (shapes[record] as JsonRecordShape).fields.find(({ name }) => name === field)?.versions ?? {};
    const through = converted
      .filter((site) => site.record === record && version < site.since && site.since < end)
      .filter((site) => Object.hasOwn(site.keys, field) && this.#isNeeded(site, version));
    return Math.max(since <= version ? version : 0, ...through.map((site) => site.since));
  }

  #isNeeded({ record, replaced, since }: ConversionSite, version: number): boolean {
    return replaced.some((field) => this.#knownIn(record, field, version, since) > 0);
  }
}

const unchanged: Change = (value) => value;
