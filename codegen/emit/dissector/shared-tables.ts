import { LuaCode, type LuaTable, type LuaValue, luaText } from "./lua-text.ts";

/**
 * Writes a table as `local NAME = …`. Tables in it that occur more than once, such as a message that did not change between
 * versions, are written once before it.
 */
export function sharedText(name: string, root: LuaTable): string {
  const tables = new Tables();
  const text = luaText(tables.reduced(tables.only(root), true), 0, `local ${name} = `.length);
  const shared = tables.shared.map((one, index) => {
    const place = `shared[${index + 1}] = `;
    return `${place}${luaText(one, 0, place.length)}\n`;
  });
  return `local shared = {}\n${shared.join("")}local ${name} = ${text}\n`;
}

class Tables {
  /** Tables that others refer to. Each comes after those that it refers to itself. */
  readonly shared: LuaValue[] = [];
  readonly #numbers = new Map<LuaValue, number>();
  readonly #byContent = new Map<string, LuaValue>();
  readonly #uses = new Map<LuaValue, number>();
  readonly #places = new Map<LuaValue, LuaCode>();

  /** Returns the canonical instance of all tables with the same content. */
  only(value: LuaValue): LuaValue {
    if (typeof value !== "object" || value instanceof LuaCode) return value;
    const entries = entriesOf(value).map(([key, entry]) => [key, this.only(entry)] as const);
    const content =
      (Array.isArray(value) ? "[" : "{") + entries.map(([key, entry]) => `${key}:${this.#key(entry)}`).join();
    const known = this.#byContent.get(content);
    if (known !== undefined) return known;
    const made = Array.isArray(value) ? entries.map(([, entry]) => entry) : Object.fromEntries(entries);
    this.#byContent.set(content, made);
    this.#numbers.set(made, this.#numbers.size);
    for (const [, entry] of entries) this.#uses.set(entry, (this.#uses.get(entry) ?? 0) + 1);
    return made;
  }

  #key(value: LuaValue): string {
    const number = this.#numbers.get(value);
    if (number !== undefined) return `#${number}`;
    return value instanceof LuaCode ? `=${value.text}` : JSON.stringify(value);
  }

  /** The table with references to shared ones in it, or such a reference itself. */
  reduced(value: LuaValue, isRoot = false): LuaValue {
    if (typeof value !== "object" || value instanceof LuaCode) return value;
    const place = this.#places.get(value);
    if (place !== undefined) return place;
    const entries = entriesOf(value).map(([key, entry]) => [key, this.reduced(entry)] as const);
    const made = Array.isArray(value) ? entries.map(([, entry]) => entry) : Object.fromEntries(entries);
    if (isRoot || (this.#uses.get(value) ?? 0) < 2 || isShort(made)) return made;
    this.shared.push(made);
    const reference = new LuaCode(`shared[${this.shared.length}]`);
    this.#places.set(value, reference);
    return reference;
  }
}

function entriesOf(value: readonly LuaValue[] | LuaTable): (readonly [string, LuaValue])[] {
  return Object.entries(value).flatMap(([key, entry]) => (entry === undefined ? [] : [[key, entry] as const]));
}

/** Whether a table is as easily written as a reference to it. */
function isShort(value: LuaValue): boolean {
  return luaText(value).length <= shortText;
}

const shortText = 100;
