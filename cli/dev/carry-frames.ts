import type {
  KeyField,
  KeyType,
  Message,
  ServiceDefinition,
  ServiceFamily,
} from "../../runtime/service/machine/definition.ts";
import { timerName, timerNamed } from "../../runtime/service/machine/transactions/timer-names.ts";
import type { Layout } from "../../runtime/service/machine/upgrades/layouts.ts";
import { compareRecords } from "../../runtime/shared/release/compare-records.ts";
import { type JsonShape, type JsonShapes, type JsonUnionShape, jsonCodec } from "../../runtime/wire/index.ts";
import { JsonReader } from "../../runtime/wire/json/json-reader.ts";
import type { CarriedFrame, DraftFields } from "./draft-fields.ts";
import { type FitField, fitted } from "./fit-json.ts";
import { fitShapes, shortFormWords } from "./schema-changes.ts";
import type { ShortFormWords } from "./short-form-words.ts";

/** The families whose layouts and JSON a catalog has. */
export type StoredFamily = "row" | "work" | "workResult";

export interface FramePlace {
  /** Identifies a row or a job in every save. */
  readonly id?: string;
  /** The newest release in which to write the frame. */
  readonly versionMax?: number | undefined;
}

/**
 * Converts data that one revision of a schema has stored to the format of another revision. Its methods throw if that
 * cannot be done.
 */
export class FrameCarrier {
  readonly words: ShortFormWords | undefined;
  readonly #from: ServiceDefinition;
  readonly #to: ServiceDefinition;
  readonly #shapes: readonly [from: JsonShapes, to: JsonShapes];
  readonly #note: (text: string) => void;
  readonly #draft: DraftFields | undefined;
  readonly #renames = new Map<Layout, readonly string[] | undefined>();
  /** The new fields whose constraints refuse the empty value. */
  #exampleFields: ReadonlySet<FitField> = new Set();

  /** `note` gets each change of a value, once for each frame. Only the short form has a `draft`. */
  constructor(
    from: ServiceDefinition,
    to: ServiceDefinition,
    draft: DraftFields | undefined,
    note: (text: string) => void,
  ) {
    this.#draft = draft;
    this.words = shortFormWords(from, to);
    this.#from = from;
    this.#to = to;
    this.#shapes = [JSON.parse(from.catalog.json), fitShapes(from, to)];
    this.#note = note;
  }

  /** The new name of a table or message: the same one, or else the one that has taken its tag. `undefined` if it is removed. */
  successorOf(family: StoredFamily, name: string): string | undefined {
    const [before, after] = [layoutsOf(this.#from, family), layoutsOf(this.#to, family)];
    const isThere = after.some((layout) => layout.name === name);
    if (this.words !== undefined) {
      // A later release than the store's may remove the table, and its migration needs the rows.
      const { removed = Infinity } = this.#to.tables.find((table) => family === "row" && table.name === name) ?? {};
      const isKept = isThere && removed > (this.#from.versions.at(-1) ?? 1);
      return isKept ? name : this.words.successorOf(family === "row" ? "tables" : "types", name);
    }
    if (isThere) return name;
    const id = before.find((layout) => layout.name === name)?.id;
    return after.find((layout) => layout.id === id && !before.some((old) => old.name === layout.name))?.name;
  }

  /** The name of the table or message in a frame of the former schema. */
  nameIn(family: StoredFamily, frame: Uint8Array): string {
    const { type } = codecOf(this.#from, family).decode(frame).message;
    return family === "row" ? (this.#from.tables.find(({ message }) => message === type)?.name ?? type) : type;
  }

  /** Converts a frame of the table or message `name` to its successor. */
  stored(family: StoredFamily, frame: Uint8Array, name: string, successor: string, place: FramePlace = {}): Uint8Array {
    const { message, carried } = this.#decoded(family, frame, place);
    const { version, storedVersion, notes } = carried;
    const type = family === "row" ? this.#to.tables.find((table) => table.name === successor)?.message : successor;
    const subject = `${SUBJECTS[family]} of ${name}`;
    const layout = (definition: ServiceDefinition, own: string) =>
      layoutsOf(definition, family).find((one) => one.name === own && one.version === version);
    const renames = this.#renamesBetween(layout(this.#from, name), layout(this.#to, successor));
    // In the short form only `was` makes a rename.
    const hasSameLayout = version === storedVersion && renames !== undefined && !(this.words && renames.length > 0);
    const isSame = hasSameLayout && !this.#draft?.changesConversionsOf(version) && this.#readsAs(family, frame, type);
    if (isSame) {
      notes.push(...renames);
      this.#draft?.remember(message, carried);
    }
    const bytes = isSame ? frame : this.#rewritten(family, message, type ?? successor, carried);
    if (successor !== name) notes.push(`now belong to ${successor}`);
    for (const note of new Set(notes)) this.#note(`${subject} ${note}`);
    return bytes;
  }

  /**
   * Converts a frame for which the catalog has no layout, such as stored claims. It decodes with the old schema and
   * encodes with the new one, which throws if a new field is required and has no default.
   */
  plain(family: ServiceFamily, frame: Uint8Array): Uint8Array {
    const { message, carried } = this.#decoded(family, frame, {});
    const bytes = codecOf(this.#to, family).encode(
      this.#draft?.converted(message, carried) ?? message,
      carried.version,
    );
    for (const note of new Set(carried.notes)) this.#note(`stored messages ${message.type} ${note}`);
    return bytes;
  }

  /**
   * Decodes a frame, and caps its version. Reverting the last change of a short-form draft removes the draft, so its frames
   * move to the previous release.
   */
  #decoded(family: ServiceFamily, frame: Uint8Array, { id, versionMax = this.#to.versions.at(-1) ?? 1 }: FramePlace) {
    const { message, version: storedVersion } = codecOf(this.#from, family).decode(frame);
    const version = this.words ? Math.min(storedVersion, versionMax) : storedVersion;
    const carried: CarriedFrame = { family, id, storedVersion, version, notes: [] };
    return { message: this.#draft?.withFormerValues(message, carried) ?? message, carried };
  }

  /** The new name of one of the schema's timers; `undefined` if its type is removed. */
  timer(name: string): string | undefined {
    const { kind, key } = timerNamed(name, this.#from.timers);
    const named = (own: string | undefined) => this.#to.timers.find((one) => one.name === own);
    const timer = named(kind) ?? named(this.words?.successorOf("timers", kind));
    if (timer === undefined) return undefined;
    if (!Array.isArray(timer.key)) return timerName(timer, partOf(timer.key as KeyType, key));
    const fields: readonly KeyField[] = timer.key;
    const parts = fields.map((field) => [field.name, partOf(field, Reflect.get(Object(key), field.name))]);
    return timerName(timer, Object.fromEntries(parts));
  }

  /** `undefined` unless the stored bytes mean the same in the new layout, as they do after a field has got another name. */
  #renamesBetween(stored: Layout | undefined, own: Layout | undefined): readonly string[] | undefined {
    if (stored === undefined || own === undefined) return undefined;
    if (!this.#renames.has(stored)) {
      const isSame = compareRecords({ layouts: [stored] }, { layouts: [own] }).length === 0;
      this.#renames.set(stored, isSame ? renamesOf(stored, own) : undefined);
    }
    return this.#renames.get(stored);
  }

  /** Checks by decoding the frame, because layouts describe neither the header of a frame nor constraints. */
  #readsAs(family: StoredFamily, frame: Uint8Array, type: string | undefined): boolean {
    try {
      return codecOf(this.#to, family).decode(frame).message.type === type;
    } catch {
      return false;
    }
  }

  #rewritten(family: StoredFamily, message: Message, type: string, carried: CarriedFrame): Uint8Array {
    const { version, notes } = carried;
    const earlierNotes = notes.length;
    const [before, after] = this.#shapes;
    const union = UNIONS[family];
    const { type: _, ...fields } = JSON.parse(jsonCodec<Message>(before, union, () => []).toJson(message));
    const shape = after[(after[union] as JsonUnionShape).cases[type] ?? ""] as JsonShape;
    const field = (path: string) => (family === "row" ? path.replace(/^row\./, "") : path);
    const codec = codecOf(this.#to, family);
    const check = {
      encode: (one: Message) => codec.encode(one, version),
      decode: (bytes: Uint8Array) => codec.decode(bytes).message,
    };
    const filled = new Set<FitField>();
    return this.#withExamples(filled, (exampleFields) => {
      notes.length = earlierNotes;
      const json = fitted(fields, shape, after, {
        dropped: (path) => notes.push(`lose the field ${field(path)}`),
        renamed: (former, path) => notes.push(`keep the values of ${field(former)} as ${field(path)}`),
        replaced: (path, former, value) => notes.push(`get ${value} in place of ${former} in the field ${field(path)}`),
        filled(path, value, own) {
          filled.add(own);
          notes.push(`get ${JSON.stringify(value)} in the field ${field(path)}`);
        },
        needsExample: (own) => exampleFields.has(own),
      });
      const given = { type, ...(json as object) };
      if (this.#draft === undefined)
        return check.encode(jsonCodec<Message>(after, union, () => [check]).fromJsonValue(given));
      // The encoder cannot check the message before its conversions.
      const read = new JsonReader(after, false, false).message(given, after[union] as JsonUnionShape, type);
      return check.encode(this.#draft.converted(read as Message, carried));
    });
  }

  /**
   * Only the encoder knows all constraints, so test encodings find out which of the fields that `write` has `filled`
   * need their examples.
   */
  #withExamples(
    filled: ReadonlySet<FitField>,
    write: (exampleFields: ReadonlySet<FitField>) => Uint8Array,
  ): Uint8Array {
    try {
      return write(this.#exampleFields);
    } catch {
      const needed = new Set([...this.#exampleFields, ...filled]);
      // An error in this test encoding is about the stored values.
      write(needed);
      for (const field of filled) {
        needed.delete(field);
        try {
          write(needed);
        } catch {
          needed.add(field);
        }
      }
      this.#exampleFields = needed;
      return write(needed);
    }
  }
}

function renamesOf(stored: Layout, own: Layout): readonly string[] {
  const [before, after] = [stored, own].map(({ values }) => values.map(([path]) => path)) as [string[], string[]];
  const gone = before.filter((path) => !after.includes(path));
  const added = after.filter((path) => !before.includes(path));
  return gone.length === 0 ? [] : [`keep the values of ${gone.join(", ")} as ${added.join(", ")}`];
}

function partOf({ kind }: KeyType, value: unknown): unknown {
  if (kind === "bigint" && typeof value === "number") return BigInt(value);
  return kind === "number" && typeof value === "bigint" && Number.isSafeInteger(Number(value)) ? Number(value) : value;
}

function layoutsOf({ catalog }: ServiceDefinition, family: StoredFamily): readonly Layout[] {
  return catalog.layouts.filter(({ kind }) => kind === family);
}

function codecOf({ codecs }: ServiceDefinition, family: ServiceFamily) {
  const codec = codecs[family];
  if (codec === undefined) throw new Error(`the schema has no family ${family}`);
  return codec.unconverted ?? codec;
}

const UNIONS = { row: "RowMessage", work: "WorkMessage", workResult: "WorkResultMessage" } as const;
const SUBJECTS = { row: "rows", work: "jobs", workResult: "results" } as const;
