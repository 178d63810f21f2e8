/** Finds the older versions of a service to which a message must not be lowered, and those that a client cannot read. */

import { jsonShapes, type Shape } from "../../../json/json-shapes.ts";
import { recordsOf } from "../../../json/records.ts";
import { namesIn, shapesIn } from "../../../json/shape-search.ts";
import type { Model } from "../../../model/model.ts";
import { callsOf, familyNamed } from "../../../model/service-model.ts";
import { propertiesOf } from "../../../plan/fields.ts";
import type { SchemaDocument } from "../../../schema/document.ts";
import { formIn } from "../../../schema/earlier-forms.ts";
import { type RemovalSite, sitesOf } from "./conversion-sites.ts";

/** A sender of the version `end` or later cannot use the versions from `since` up to `end`. */
type Gap = readonly [since: number, end: number];
type ByMessage<Value> = Readonly<Record<string, Value>>;

/** Only the service has the functions of conversions, and only JSON can leave a required field out of an answer. */
type Side = "client" | "gateway" | "service";

interface Change {
  readonly record: string;
  readonly since: number;
  /**
   * `lost`: a record loses a field without `dropped` and gains one, whose fallback may only hold the place for a migration.
   * `unknown`: an answer gains a required field without a fallback.
   */
  readonly kind: "converted" | "lost" | "unknown";
}

export class VersionGaps {
  readonly #model: Model;
  readonly #isShortForm: boolean;
  readonly #shapes: Readonly<Record<string, Shape>>;
  readonly #removed: readonly RemovalSite[];
  readonly #changes: readonly Change[];
  /** The record, name and release of each field that a conversion reads or computes. */
  readonly #convertedFields: ReadonlySet<string>;

  constructor(model: Model, document: SchemaDocument | undefined) {
    const { converted, removed } = sitesOf(model, document);
    this.#model = model;
    this.#removed = removed;
    this.#isShortForm = document?.shortForm !== undefined;
    this.#shapes = jsonShapes(model);
    this.#convertedFields = new Set(
      converted.flatMap(({ record, from, to, since }) =>
        [...from, ...to].map((field) => `${record.typeName} ${field} ${since}`),
      ),
    );
    const lost = removed.filter(
      ({ field, record, since }) =>
        field.dropped === undefined && propertiesOf(record.step).some((part) => part.since === since),
    );
    this.#changes = [
      ...converted.map(({ record, since }): Change => ({ record: record.typeName, since, kind: "converted" })),
      ...lost.map(({ record, since }): Change => ({ record: record.typeName, since, kind: "lost" })),
      ...(this.#isShortForm ? this.#fieldsWithoutFallback() : []),
    ];
  }

  get hasAnswersWithoutFallback(): boolean {
    return this.#changes.some(({ kind }) => kind === "unknown");
  }

  /** The `removedFields` of a service's definition. */
  ofDefinition(side: Side): Readonly<Record<string, ByMessage<readonly Gap[]>>> {
    const families = this.#isShortForm ? ["command", "workResult", "row"] : ["command"];
    if (this.#changes.length > 0 || this.#removed.length > 0) families.push("query");
    // A stored answer from before such a change lacks a value that later callers need.
    const answers = this.#byMessage("result", (type) => this.#changesIn([type]).map(({ since }): Gap => [1, since]));
    return byFamily([...families, "result"], (family) => (family === "result" ? answers : this.of(family, side)));
  }

  /** A call is answered in the version that it was lowered to, so its answers count too. */
  of(family: string, side: Side): ByMessage<readonly Gap[]> {
    const calls = callsOf(this.#model).filter(({ kind }) => kind !== "work");
    return this.#byMessage(family, (type) => {
      const { answers = [], refusals = [] } = calls.find(({ ask }) => ask.typeName === type) ?? {};
      const inCall = this.#changesIn([type]).filter(({ kind }) => kind === "converted" && side !== "service");
      const answerTypes = [...answers, ...refusals].map(({ typeName }) => typeName);
      const inAnswers = this.#changesIn(answerTypes).filter(({ kind }) => kind !== "unknown" || side !== "gateway");
      // The handlers cannot give an older answer its removed field, and a query can run in its own version instead.
      const unwritable = family === "query" && side === "gateway" ? this.#undroppedIn(answerTypes) : [];
      const gaps = [
        ...this.#removedFieldsIn(type),
        ...[...inCall, ...inAnswers, ...unwritable].map(({ since }): Gap => [1, since]),
      ];
      return [...new Map(gaps.map((gap) => [String(gap), gap])).values()];
    });
  }

  /** The `convertedIn` of a service's definition. */
  convertedIn(): Readonly<Record<string, ByMessage<readonly number[]>>> {
    const releasesOf = (type: string) => [
      ...new Set(this.#changesIn([type]).flatMap(({ kind, since }) => (kind === "converted" ? since : []))),
    ];
    return byFamily(["command", "result", "workResult", "row"], (family) => this.#byMessage(family, releasesOf));
  }

  /** The oldest version in which a client of the newest release can read or write each message, unless it is the first. */
  usableSince(family: string): ByMessage<number> {
    const changes = this.#byMessage(family, (type) => this.#changesIn([type]).map(({ since }) => since));
    return Object.fromEntries(Object.entries(changes).map(([message, all]) => [message, Math.max(...all)]));
  }

  /** The versions in which each of these messages requires a field that is removed without `dropped`. */
  versionsWithLostValues(types: readonly string[]): readonly number[] {
    const losesValue = (type: string, version: number) =>
      this.#removed.some(({ record, field, since: removed }) => {
        const isSent = (field.since ?? 1) <= version && version < removed && !formIn(field, version).type.endsWith("?");
        return record.typeName === type && field.dropped === undefined && isSent;
      });
    const versions = this.#model.versions.map(({ number }) => number);
    return versions.filter((version) => types.length > 0 && types.every((type) => losesValue(type, version)));
  }

  #fieldsWithoutFallback(): readonly Change[] {
    const oldest = this.#model.versions[0]?.number ?? 1;
    return recordsOf(this.#model.all).flatMap(({ typeName: record, step, since: first }) =>
      propertiesOf(step).flatMap(({ name, since, isAbsentElsewhere, default: fallback, earlier = [] }): Change[] => {
        const wasRequired = (earlier[0]?.step?.kind ?? "optional") !== "optional";
        const isNew = since > Math.max(first, oldest) && !this.#convertedFields.has(`${record} ${name} ${since}`);
        return isAbsentElsewhere && isNew && wasRequired && fallback === undefined
          ? [{ record, since, kind: "unknown" }]
          : [];
      }),
    );
  }

  #removedFieldsIn(type: string): readonly Gap[] {
    return [...this.#typesIn([type])].flatMap((record) => {
      const shape = this.#shapes[record];
      return (shape?.kind === "record" ? shape.fields : []).flatMap(({ name, versions }): Gap[] => {
        if (versions?.removed === undefined) return [];
        return this.#convertedFields.has(`${record} ${name} ${versions.removed}`)
          ? []
          : [[versions.since, versions.removed]];
      });
    });
  }

  #undroppedIn(types: readonly string[]): readonly RemovalSite[] {
    return this.#removed.filter(
      ({ field, record, since }) => field.dropped === undefined && this.#typesIn(types, since).has(record.typeName),
    );
  }

  #changesIn(types: readonly string[]): readonly Change[] {
    return this.#changes.filter(({ record, since }) => this.#typesIn(types, since).has(record));
  }

  /** These types and all inside them. With a `release`, only fields count that both it and its predecessor have. */
  #typesIn(types: readonly string[], release?: number): ReadonlySet<string> {
    const used = new Set(types);
    const spans = ({ since = 1, removed = Infinity } = {}) =>
      release === undefined || (since < release && release < removed);
    const visit = (shape: Shape): void => {
      for (const name of namesIn(shape)) used.add(name);
      if (shape.kind !== "record") for (const inner of shapesIn(shape)) visit(inner);
      else for (const field of shape.fields) if (spans(field.versions)) visit(field.shape);
    };
    for (const name of used) visit(this.#shapes[name] as Shape);
    return used;
  }

  #byMessage<Item>(family: string, itemsOf: (type: string) => readonly Item[]): ByMessage<readonly Item[]> {
    const shape = this.#shapes[familyNamed(this.#model, family)?.typeName ?? ""];
    const messages = Object.entries(shape?.kind === "union" ? shape.cases : {});
    const all = messages.map(([message, type]) => [message, itemsOf(type)] as const);
    return Object.fromEntries(all.filter(([, items]) => items.length > 0));
  }
}

function byFamily<Value extends object>(
  families: readonly string[],
  of: (family: string) => Value,
): Record<string, Value> {
  const all = families.map((family) => [family, of(family)] as const);
  return Object.fromEntries(all.filter(([, value]) => Object.keys(value).length > 0));
}
