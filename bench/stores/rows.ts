/** Reads of rows as loads. Every row that is read is compared with what was stored. */
import { expect, WrongResultError } from "./expect.ts";
import type { Load } from "./loads.ts";
import { randomNumbers } from "./random.ts";
import { range, type Shape } from "./task.ts";

export interface Item {
  readonly id: number;
  readonly price: number;
  readonly stock: number;
  readonly name: string;
  readonly note: string;
}

/** The client of a store with a table of items. */
export interface Catalog {
  connect(shape: Shape): Promise<CatalogConnection>;
  /** Adds or replaces up to 1,000 items. */
  put(items: readonly Item[]): Promise<unknown>;
}

export interface CatalogConnection {
  get(id: number): Promise<Item | undefined>;
  /** The first `limit` items from this id on. */
  list(from: number, limit: number): Promise<readonly Item[]>;
  close(): Promise<unknown>;
}

/** Fills the store. An operation then reads one row by its key, or a range of rows. */
export async function rowReads(catalog: Catalog, by: "key" | "range"): Promise<Load> {
  const random = randomNumbers(1);
  const items = range(ROWS).map(itemOf);
  for (let from = 0; from < ROWS; from += PUT_MAX) await catalog.put(items.slice(from, from + PUT_MAX));
  async function read(connection: CatalogConnection, id: number): Promise<void> {
    if (by === "key") return compare(await connection.get(id), items[id]!);
    const found = await connection.list(id, RANGE_ROWS);
    expect("the number of rows in a range", found.length, Math.min(RANGE_ROWS, ROWS - id));
    for (let at = 0; at < found.length; at++) compare(found[at], items[id + at]!);
  }
  return {
    async connect(shape) {
      const connection = await catalog.connect(shape);
      return { operate: () => read(connection, random(ROWS)), close: connection.close };
    },
    async check() {
      const connection = await catalog.connect({ connections: 1, inFlight: 1 });
      for (const id of [0, ROWS - 1]) await read(connection, id);
      await connection.close();
    },
    sabotage: () => catalog.put([{ ...itemOf(0), stock: 1 }]),
  };
}

/** About 90 bytes. */
function itemOf(id: number): Item {
  return { id, price: 100 + (id % 9_900), stock: id % 50, name: `item ${id}`, note: NOTE };
}

/** Makes no text for a row that is right, because this runs within the measured time. */
function compare(found: Item | undefined, stored: Item): void {
  const { id, price, stock, name, note } = stored;
  if (found?.id === id && found.price === price && found.stock === stock && found.name === name && found.note === note)
    return;
  throw new WrongResultError(`row ${id} is ${JSON.stringify(found)}, it must be ${JSON.stringify(stored)}`);
}

const ROWS = 100_000;
const RANGE_ROWS = 20;
const PUT_MAX = 1_000;
const NOTE = "n".repeat(64);
