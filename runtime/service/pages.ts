/** Reads the pages of a table or an index, and makes their cursors. */
import { decodeCursorMessage, encodeCursorMessage } from "../../generated/page-cursor/codec.ts";
import type { RuleReader } from "../protocol/replicated/state-machine.ts";
import { ownError } from "../protocol/shared/own-errors.ts";
import { checkKeys, describe } from "../shell/check-options.ts";
import { continuedCrc32 } from "../wire/index.ts";
import type { TreeKey } from "./keys.ts";
import type { RowOrder } from "./row-order.ts";
import type { RowText } from "./row-text.ts";
import type { Row } from "./stored-table.ts";
import type { Page, PageRange, PageRequest } from "./table-types.ts";

export class Pager {
  readonly #order: RowOrder;
  readonly #tag: number;
  #digest: number | undefined;

  /** `tag` is that of the table, so that cursors outlive a rename. */
  constructor(order: RowOrder, tag: number) {
    this.#order = order;
    this.#tag = tag;
  }

  /**
   * A page is full when it reaches its limit of rows, of scanned rows or of bytes. A page with `until` may hold four times as
   * much, so that its client has time to split it while it still shows every row.
   */
  page(
    { cursor, until, limit = ROWS }: PageRequest,
    given: PageRange<Row, unknown[]>,
    query: RuleReader | undefined,
    read: (text: RowText) => Row,
  ): Page<Row> {
    const { filter, scanMax, range } = checked(given);
    // These come from the caller, so they are refusals and no bugs.
    if (!Number.isSafeInteger(limit) || limit < 1) throw new Error("the limit of a page must be a whole number from 1");
    const [first, last] = [cursor, until === "end" ? undefined : until].map((one) => this.#keyAt(one));
    const cursorAfter = (key: TreeKey) => this.#cursorAt(range.reverse ? key : this.#order.keys.above(key));
    const rows: Row[] = [];
    let [scanned, byteLength, load] = [0, 0, 0];
    let previous: TreeKey | undefined;
    let middle: TreeKey | undefined;
    const isCut = this.#order.visit(range, range.reverse ? [last, first] : [first, last], query, (key, text) => {
      const isFull = load >= (until === undefined ? 1 : LOAD_MAX) || byteLength + text.length > LOAD_MAX * BYTES;
      if (isFull && previous !== undefined) return false;
      if (load >= 1) middle ??= previous;
      const row = read(text);
      if (filter === undefined || filter(row)) {
        rows.push(row);
        byteLength += text.length;
      }
      scanned += 1;
      load = Math.max(rows.length / limit, scanned / scanMax, byteLength / BYTES);
      previous = key;
      return true;
    });
    return {
      rows,
      ...(isCut && previous !== undefined && { next: cursorAfter(previous) }),
      ...(load > LOAD_MAX / 2 && middle !== undefined && { split: cursorAfter(middle) }),
    };
  }

  #cursorAt(key: TreeKey): string {
    const { name, keys } = this.#order;
    const fields = keys.fields.map(({ kind }) => kind);
    this.#digest ??= continuedCrc32(Buffer.from(`${this.#tag}${name.replace(/^[^.]*/, "")} ${fields}`), 0) >>> 0;
    const order = this.#digest;
    const bytes = encodeCursorMessage(
      typeof key === "number"
        ? { type: "NumberCursor", order, key }
        : { type: "TextCursor", order, key: Array.from({ length: key.length }, (_, at) => key.charCodeAt(at)) },
      1,
    );
    return Buffer.from(bytes).toString("base64url");
  }

  /** Any key of the right type is safe, because it is only ever compared with the bounds of the handler's range. */
  #keyAt(cursor: string | undefined): TreeKey | undefined {
    if (cursor === undefined) return undefined;
    let key: TreeKey | undefined;
    try {
      const { message } = decodeCursorMessage(Buffer.from(cursor, "base64url"));
      key = message.type === "NumberCursor" ? message.key : message.key.map((one) => String.fromCharCode(one)).join("");
    } catch {
      // It is refused below.
    }
    const isOwn = (typeof key === "number") === this.#order.keys.isNumber;
    if (key !== undefined && isOwn && this.#cursorAt(key) === cursor) return key;
    throw new Error("the cursor is not one of this list: start again without a cursor");
  }
}

function checked(given: PageRange<Row, unknown[]>) {
  checkKeys(given, KEYS, "the range of a page");
  const { filter, scanMax = SCANNED, ...range } = given;
  if (Number.isSafeInteger(scanMax) && scanMax >= 1) return { filter, scanMax, range };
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
  "scanMax",
];

const ROWS = 20;
const SCANNED = 1_000;
/** `LOAD_MAX` times as much still leaves a quarter of an answer for what the handler adds. */
const BYTES = 192 * 1_024;
const LOAD_MAX = 4;
