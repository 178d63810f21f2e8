/** Reads the pages of a table or an index, and makes their cursors. */

import { decodeCursorMessage, encodeCursorMessage } from "../../../../generated/page-cursor/codec.ts";
import { refusePromise } from "../../../protocol/replicated/application-bytes.ts";
import type { HandlerKind } from "../../../protocol/replicated/call-watcher.ts";
import type { RuleReader } from "../../../protocol/replicated/state-machine.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { checkKeys, describe } from "../../../shared/shell/check-options.ts";
import { continuedCrc32 } from "../../../wire/index.ts";
import { hasFormerRules } from "../../../wire/stored-rules.ts";
import type { TableDefinition } from "../definition.ts";
import type { CursorCipher } from "./cursor-cipher.ts";
import type { TreeKey } from "./keys.ts";
import type { RowOrder } from "./row-order.ts";
import type { RowText } from "./row-text.ts";
import type { Row } from "./stored-table.ts";
import type { Page, PageRange, PageRequest } from "./table-types.ts";

export interface PageReader {
  decode(text: RowText): Row;
  /** The length of all rows that handlers have read so far. */
  readBytes(): number;
  readonly cipher: CursorCipher | undefined;
  /** The kind of the handler that reads. */
  readonly kind: HandlerKind | undefined;
}

/** What identifies a list in its cursors: first with the current names of its fields, then with their former names. */
type Digests = readonly [number, ...number[]];

export class Pager {
  readonly #order: RowOrder;
  readonly #table: TableDefinition;
  readonly #digests = new Map<boolean, Digests>();

  constructor(order: RowOrder, table: TableDefinition) {
    this.#order = order;
    this.#table = table;
  }

  /**
   * A page is full when it reaches its limit of rows, of scanned rows or of bytes. A page with `until` should be split at
   * twice these limits. It can grow to four times the scan limit or the byte limit, so that its client still shows every row
   * meanwhile.
   */
  page(
    { cursor, until, limit = ROWS }: PageRequest,
    given: PageRange<Row, unknown[], unknown>,
    query: RuleReader | undefined,
    reader: PageReader,
  ): Page<unknown> {
    const { filter, map, scanMax, range } = checked(given);
    // These arguments come from the caller, so wrong values are refusals and not bugs.
    if (!Number.isSafeInteger(limit) || limit < 1) throw new Error("the limit of a page must be a whole number from 1");
    const digests = this.#digestsOf(Boolean(range.reverse));
    const [first, last] = [cursor, until === "end" ? undefined : until].map((one) => this.#keyAt(one, digests, reader));
    const rows: unknown[] = [];
    const keys: TreeKey[] = [];
    let byteLength = 0;
    const cost = () => Math.max(keys.length / scanMax, byteLength / BYTES);
    const load = () => Math.max(rows.length / limit, cost());
    const isCut = this.#order.visit(range, range.reverse ? [last, first] : [first, last], query, (key, text) => {
      if (until === undefined ? load() >= 1 : cost() >= COST_MAX) return false;
      const row = reader.decode(text);
      const isWanted = filter === undefined || filter(row);
      // A promise would count as true, and show every row.
      if (!hasFormerRules()) refusePromise(isWanted, "the filter of a page");
      const readBefore = reader.readBytes();
      const item = isWanted ? (map ? map(row) : row) : undefined;
      // What `map` has read is the best guess at what it adds to the answer.
      const grown = byteLength + (item === undefined ? 0 : text.length + reader.readBytes() - readBefore);
      if (grown > COST_MAX * BYTES && keys.length > 0) return false;
      if (item !== undefined) rows.push(item);
      byteLength = grown;
      keys.push(key);
      return true;
    });
    const cursorAfter = (count: number) => {
      const key = keys[count - 1] as TreeKey;
      const frame = frameAt(range.reverse ? key : this.#order.keys.above(key), digests[0]);
      return Buffer.from(reader.cipher?.seal(frame) ?? frame).toString("base64url");
    };
    return {
      rows,
      ...(isCut && { next: cursorAfter(keys.length) }),
      ...(until !== undefined && load() > 2 && keys.length > 1 && { split: cursorAfter(keys.length >> 1) }),
    };
  }

  #digestsOf(isReversed: boolean): Digests {
    const known = this.#digests.get(isReversed);
    if (known !== undefined) return known;
    const former = (this.#table.formerKeyNames ?? []).map((names) => this.#digestOf(isReversed, names));
    const digests: Digests = [this.#digestOf(isReversed, {}), ...former];
    this.#digests.set(isReversed, digests);
    return digests;
  }

  /**
   * The table's tag stands for its name, so that cursors outlive a rename. The direction counts, because pages between the
   * cursors of the other direction would overlap.
   */
  #digestOf(isReversed: boolean, names: Readonly<Record<string, string>>): number {
    const fields = this.#order.keys.fields.map(
      ({ name, kind }) => `${Object.hasOwn(names, name) ? names[name] : name}:${kind}`,
    );
    const text = `${this.#table.tag}${this.#order.name.replace(/^[^.]*/, "")} ${fields}${isReversed ? " reverse" : ""}`;
    return continuedCrc32(Buffer.from(text), 0) >>> 0;
  }

  /** Decodes a cursor. No key widens a page, because it is only ever compared with the bounds of the handler's range. */
  #keyAt(cursor: string | undefined, digests: Digests, reader: PageReader): TreeKey | undefined {
    if (cursor === undefined) return undefined;
    try {
      const frame = frameIn(cursor, reader);
      const key = frame && keyIn(frame);
      const isOwn = (typeof key === "number") === this.#order.keys.isNumber;
      if (key !== undefined && isOwn && digests.some((digest) => frame?.equals(frameAt(key, digest)))) return key;
    } catch {
      // An invalid cursor is refused below.
    }
    throw new Error("the cursor is not one of this list: start again without a cursor");
  }
}

/** The plain frame of a cursor, or `undefined` if this reader must not use it. Throws for bytes that are no cursor. */
function frameIn(cursor: string, { cipher, kind }: PageReader): Buffer | undefined {
  const bytes = Buffer.from(cursor, "base64url");
  if (bytes.toString("base64url") !== cursor) return undefined;
  if (cipher === undefined) return bytes;
  const { message } = decodeCursorMessage(bytes);
  if (message.type === "SealedCursor") return Buffer.from(cipher.open(message.box));
  return READERS_OF_STORED_CURSORS.has(kind) ? bytes : undefined;
}

function keyIn(frame: Uint8Array): TreeKey | undefined {
  const { message } = decodeCursorMessage(frame);
  if (message.type === "NumberCursor") return message.key;
  return message.type === "TextCursor" ? message.key.map((unit) => String.fromCharCode(unit)).join("") : undefined;
}

function frameAt(key: TreeKey, order: number): Uint8Array {
  return encodeCursorMessage(
    typeof key === "number"
      ? { type: "NumberCursor", order, key }
      : { type: "TextCursor", order, key: Array.from({ length: key.length }, (_, at) => key.charCodeAt(at)) },
    1,
  );
}

function checked(given: PageRange<Row, unknown[], unknown>) {
  checkKeys(given, KEYS, "the range of a page");
  const { filter, map, scanMax = SCANNED, ...range } = given;
  if (Number.isSafeInteger(scanMax) && scanMax >= 1) return { filter, map, scanMax, range };
  const problem = "it must be a whole number from 1";
  throw ownError(new RangeError(`scanMax is ${describe(scanMax)}, ${problem}`), `scanMax is wrong, ${problem}`);
}

const KEYS: readonly (keyof PageRange<Row, unknown[]>)[] = [
  "prefix",
  "from",
  "to",
  "after",
  "before",
  "reverse",
  "filter",
  "map",
  "scanMax",
];

/**
 * These handlers may go on with a plain cursor that a row or a job has stored before format 6. They answer no caller, who could
 * forge such cursors to search for hidden keys.
 */
const READERS_OF_STORED_CURSORS: ReadonlySet<HandlerKind | undefined> = new Set(["timer", "jobResult", "migration"]);
const ROWS = 20;
const SCANNED = 1_000;
/** A page's size in bytes. Even `COST_MAX` times as much leaves a quarter of the longest answer for other fields. */
const BYTES = 192 * 1_024;
const COST_MAX = 4;
