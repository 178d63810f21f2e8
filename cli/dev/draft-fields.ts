/**
 * A server converts fields only between releases, and all saves of a draft are one release. So between two saves this file
 * undoes the conversions that are gone, applies the new ones, and remembers the values of removed fields for later saves.
 */
import { isDeepStrictEqual } from "node:util";
import { FieldConverter, type Fields } from "../../runtime/service/machine/conversions/field-converter.ts";
import { Obstacle } from "../../runtime/service/machine/conversions/obstacle.ts";
import type { ConversionSite } from "../../runtime/service/machine/conversions/plan.ts";
import {
  existsIn,
  type Message,
  type ServiceDefinition,
  type ServiceFamily,
} from "../../runtime/service/machine/definition.ts";
import { type AnnotatedField, tableRowsOf } from "../../runtime/service/machine/inspection/row-shapes.ts";
import { rowIn } from "../../runtime/service/machine/tables/stored-table.ts";
import type { JsonShapes } from "../../runtime/wire/index.ts";
import { converted } from "../../runtime/wire/json/converted-values.ts";
import { isRecord } from "../../runtime/wire/values.ts";
import type { RemovedValues } from "./removed-values.ts";
import { allShapesOf, conversionsOnlyIn } from "./schema-changes.ts";

/** One frame on its way to the new schema. */
export interface CarriedFrame {
  readonly family: ServiceFamily;
  /** Identifies a row or a job in every save. */
  readonly id: string | undefined;
  readonly storedVersion: number;
  readonly version: number;
  readonly notes: string[];
}

export class DraftFields {
  /** The removed values of the frames that were carried so far. */
  readonly remembered: Map<string, Fields> = new Map();
  readonly #earlier: RemovedValues;
  readonly #from: JsonShapes;
  readonly #to: JsonShapes;
  readonly #rowTypes: readonly string[];
  readonly #draft: number;
  readonly #undone: readonly Conversion[];
  readonly #added: readonly Conversion[];

  /** If the new schema lacks a conversion of the former one, `from` must be the definition of the former service. */
  constructor(from: ServiceDefinition, to: ServiceDefinition, earlier: RemovedValues) {
    this.#earlier = earlier;
    this.#from = allShapesOf(from);
    this.#to = allShapesOf(to);
    this.#rowTypes = [this.#from, this.#to].flatMap((shapes) => Object.values(tableRowsOf(shapes) ?? {}));
    this.#draft = to.versions.at(-1) ?? 1;
    this.#undone = convertersOnlyIn(from, to);
    this.#added = convertersOnlyIn(to, from);
  }

  changesConversionsOf(version: number): boolean {
    return [...this.#undone, ...this.#added].some(({ site }) => site.since === version);
  }

  /** Gives a message of the former schema the values that its draft had removed or converted. */
  withFormerValues(message: Message, frame: CarriedFrame): Message {
    return editRecords(message, this.#from, frame, ({ record, given, copy, key }) => {
      const earlier = this.#earlier.get(`${frame.storedVersion} ${key}`);
      // A row has its key, but an inner record is known only by its position and its other values.
      const isSame =
        earlier !== undefined && ((frame.family === "row" && given === rowIn(message)) || agree(earlier, given));
      const undone = conversionsAt(this.#undone, record, frame.storedVersion);
      for (const { name, versions } of fieldsOf(this.#from, record)) {
        if (versions?.removed !== frame.storedVersion) continue;
        copy[name] = isSame ? earlier[name] : undefined;
        if (copy[name] === undefined) continue;
        if (this.#isNeeded(record, name, frame) && !undone.some(({ site }) => site.from.includes(name)))
          frame.notes.push(`get back the values that ${this.#label(record, name)} had at its removal`);
      }
      for (const conversion of undone) this.#undo(conversion, copy, isSame, frame);
    });
  }

  /** Applies the new conversions to a message of the new schema, and takes out the fields that its version lacks. */
  converted(message: Message, frame: CarriedFrame): Message {
    this.remember(message, frame);
    return editRecords(message, this.#to, frame, ({ record, given, copy }) => {
      for (const conversion of conversionsAt(this.#added, record, frame.version))
        this.#apply(conversion, given, copy, frame);
      for (const { name, versions = {} } of fieldsOf(this.#to, record)) {
        if (copy[name] === undefined || existsIn(frame.version, versions)) continue;
        if (hasField(this.#from, record, name, frame.storedVersion))
          frame.notes.push(`lose the field ${this.#label(record, name)}`);
        delete copy[name];
      }
    });
  }

  /** Remembers the values that the draft removes from a message of the new schema. */
  remember(message: Message, frame: CarriedFrame): void {
    if (frame.id === undefined) return;
    editRecords(message, this.#to, frame, ({ record, given, key }) => {
      const removed = fieldsOf(this.#to, record).filter(({ versions }) => versions?.removed === this.#draft);
      if (removed.some(({ name }) => given[name] !== undefined)) this.remembered.set(`${this.#draft} ${key}`, given);
    });
  }

  /** Remembered sources are exact and need no `down`, but they count only while `up` turns them into the stored values. */
  #undo({ site, converter }: Conversion, copy: Fields, isRemembered: boolean, frame: CarriedFrame): void {
    const { record, from, to, replaced, via } = site;
    const isNeeded = replaced.some((name) => this.#isNeeded(record, name, frame));
    const again: Fields = {};
    const isCurrent =
      isRemembered &&
      obstacleIn(() => converter.up(copy, again)) === undefined &&
      to.every((name) => isDeepStrictEqual(again[name], copy[name]));
    if (!isCurrent && replaced.length > 0) {
      const older = { ...copy };
      const obstacle = obstacleIn(() => converter.downAndBack(copy, older));
      if (obstacle !== undefined && isNeeded) throw obstacle;
      for (const name of replaced) copy[name] = obstacle === undefined ? older[name] : undefined;
    }
    if (isNeeded) frame.notes.push(`get ${replaced.join(", ")} back from the conversion ${via}`);
    const computed = conversionsAt(this.#added, record, frame.version).flatMap((added) => added.site.to);
    for (const name of to.filter((target) => !from.includes(target)))
      if (computed.includes(name) || (isNeeded && !hasField(this.#to, record, name, frame.version))) delete copy[name];
  }

  #apply({ site, converter }: Conversion, given: Fields, copy: Fields, { notes }: CarriedFrame): void {
    const { record, from, to, via, since } = site;
    const sources = fieldsOf(this.#to, record).filter(({ name }) => from.includes(name));
    const absent = sources.filter(({ name }) => given[name] === undefined);
    const missing = absent.find(({ requiredIn }) => requiredIn?.includes(since - 1));
    // An earlier save may have replaced the field without a conversion, and handlers have written the new one since.
    if ((missing !== undefined || absent.length === sources.length) && to.every((name) => given[name] !== undefined)) {
      notes.push(`keep their ${to.join(", ")}, because they have no ${from.join(", ")} to convert`);
      return;
    }
    if (missing !== undefined)
      throw new Error(`it was written while the schema lacked ${missing.name}, which conversions.${via} needs`);
    converter.upExactly(given, copy);
    notes.push(`get ${to.join(", ")} from ${from.join(", ")} via ${via}`);
  }

  #isNeeded(record: string, field: string, { version }: CarriedFrame): boolean {
    const isSource = conversionsAt(this.#added, record, version).some(({ site }) => site.from.includes(field));
    // The new schema may have the record under another name.
    return isSource || this.#to[record] === undefined || hasField(this.#to, record, field, version);
  }

  #label(record: string, field: string): string {
    return this.#rowTypes.includes(record) ? field : `${record}.${field}`;
  }
}

interface Conversion {
  readonly site: ConversionSite;
  readonly converter: FieldConverter;
}

function convertersOnlyIn(definition: ServiceDefinition, other: ServiceDefinition): readonly Conversion[] {
  const { conversionPlan: plan, conversions: functions } = definition;
  if (plan === undefined || functions === undefined) return [];
  const own = conversionsOnlyIn(definition, other);
  return plan.converted
    .filter((site) =>
      own.some(
        ({ record, since, to }) =>
          record.typeName === site.record && since === site.since && site.to.some((name) => to.includes(name)),
      ),
    )
    .map((site) => ({ site, converter: new FieldConverter(site, plan, functions) }));
}

function conversionsAt(all: readonly Conversion[], record: string, version: number): readonly Conversion[] {
  return all.filter(({ site }) => site.record === record && site.since === version);
}

interface RecordInMessage {
  readonly record: string;
  readonly key: string;
  readonly given: Fields;
  readonly copy: Fields;
}

/** Copies a message, and then edits the copy of each record. So the records that an edit adds are not visited. */
function editRecords(
  message: Message,
  shapes: JsonShapes,
  { family, id }: CarriedFrame,
  edit: (found: RecordInMessage) => void,
): Message {
  const found: RecordInMessage[] = [];
  const counts = new Map<string, number>();
  const result = converted(message, shapes, `${family.charAt(0).toUpperCase()}${family.slice(1)}Message`, {
    record(given, record) {
      const copy = { ...given };
      const count = (counts.get(record) ?? 0) + 1;
      counts.set(record, count);
      found.push({ record, key: `${id} ${record} ${count}`, given: given as Fields, copy });
      return copy;
    },
  });
  found.forEach(edit);
  return result;
}

function fieldsOf(shapes: JsonShapes, record: string): readonly AnnotatedField[] {
  const shape = shapes[record];
  return shape?.kind === "record" ? shape.fields : [];
}

function hasField(shapes: JsonShapes, record: string, field: string, version: number): boolean {
  return fieldsOf(shapes, record).some(({ name, versions = {} }) => name === field && existsIn(version, versions));
}

/** Whether two values are equal in all fields that both have. */
function agree(first: unknown, second: unknown): boolean {
  if (first === undefined || second === undefined) return true;
  if (Array.isArray(first) && Array.isArray(second))
    return first.length === second.length && first.every((item, at) => agree(item, second[at]));
  if (!isRecord(first) || !isRecord(second)) return isDeepStrictEqual(first, second);
  return Object.entries(first as Fields).every(([name, value]) => agree(value, (second as Fields)[name]));
}

function obstacleIn(run: () => void): Obstacle | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    if (error instanceof Obstacle) return error;
    throw error;
  }
}
