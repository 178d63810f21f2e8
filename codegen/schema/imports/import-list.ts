import { didYouMean } from "../../nearest-name.ts";
import { child } from "../schema-source.ts";
import type { Entry, Scope } from "./joined-document.ts";
import { typesUsedBy, withTypeNames } from "./type-texts.ts";

/** The definitions that one item of an import list adds, or why the item is wrong. */
export type Brought =
  { readonly name: string; readonly entries: readonly Entry[] } | { readonly problem: string; readonly hint: string };

/**
 * Resolves the list of an import. An item is `Name`, `Name as Other` or `without Name`. A name refers to a type, a
 * family, or a message with its family, such as `request.Unlisted`. Renames and omissions apply to everything that the
 * list imports.
 */
export function broughtBy(list: readonly string[], path: string, offered: Scope): readonly Brought[] {
  const items = list.map(itemOf);
  const leftOut = new Set(items.flatMap(({ name, isLeftOut }) => (isLeftOut ? [name] : [])));
  const newNames = new Map(
    items.flatMap(({ name, newName }) => (newName === undefined ? [] : [[name, newName] as const])),
  );
  const wanted = items.map(({ name, isLeftOut }) => (isLeftOut ? [] : wantedEntries(name, offered, leftOut)));
  return items.map((item, index): Brought => {
    const { name, newName } = item;
    const entries = [...offered.values()].filter((entry) => entry.family === name || fullName(entry) === name);
    if (entries.length === 0) return missingName(name, path, offered);
    if (items.findIndex((other) => other.name === name) < index)
      return { problem: `${name} is in this list already`, hint: "name it once" };
    const isFamily = entries[0]?.family === name;
    if (item.isLeftOut && isFamily) return { problem: `${name} is a family`, hint: "take it out of the list" };
    if (newName !== undefined && !(isFamily ? /^[a-z][A-Za-z0-9]{0,63}$/ : /^[A-Z][A-Za-z0-9]{0,63}$/).test(newName))
      return {
        problem: `"${newName}" cannot be the name of ${name}`,
        hint: `write it in ${isFamily ? "lower" : "Upper"}CamelCase`,
      };
    return { name: newName ?? name, entries: (wanted[index] ?? []).map((entry) => renamed(entry, newNames)) };
  });
}

interface Item {
  readonly name: string;
  readonly newName: string | undefined;
  readonly isLeftOut: boolean;
}

function itemOf(text: string): Item {
  const [, leftOut, name, newName] = /^(?:without +(\S+)|(\S+) +as +(\S+))$/.exec(text) ?? [];
  return { name: leftOut ?? name ?? text, newName, isLeftOut: leftOut !== undefined };
}

function fullName({ family, name }: Entry): string {
  return family === undefined ? name : `${family}.${name}`;
}

/** A type, a message or the messages of a family, and all types that they use, in the order of their file. */
function wantedEntries(name: string, offered: Scope, leftOut: ReadonlySet<string>): readonly Entry[] {
  const kept = [...offered.values()].filter((entry) => !leftOut.has(fullName(entry)));
  const wanted = new Set(kept.filter((entry) => entry.family === name || fullName(entry) === name));
  for (const { definition } of wanted) {
    for (const used of typesUsedBy(definition)) {
      const entry = offered.get(child("/types", used));
      if (entry !== undefined && !leftOut.has(used)) wanted.add(entry);
    }
  }
  return kept.filter((entry) => wanted.has(entry));
}

function renamed(entry: Entry, newNames: ReadonlyMap<string, string>): Entry {
  if (newNames.size === 0) return entry;
  const name = newNames.get(fullName(entry)) ?? entry.name;
  const definition = withTypeNames(entry.definition, newNames);
  if (entry.family === undefined) return { ...entry, name, definition, pointer: child("/types", name) };
  const family = newNames.get(entry.family) ?? entry.family;
  return { ...entry, family, name, definition, pointer: child(child("/messages", family), name) };
}

function missingName(name: string, path: string, offered: Scope): Brought {
  const entries = [...offered.values()];
  const family = entries.find((entry) => entry.name === name)?.family;
  if (family !== undefined)
    return { problem: `${name} is a message, not a type`, hint: `name its family: ${family}, or ${family}.${name}` };
  const isMessage = name.includes(".");
  const names = [...new Set(entries.map((entry) => (isMessage ? fullName(entry) : (entry.family ?? entry.name))))];
  const problem = `${path} has no ${isMessage ? "message" : "type or family"} "${name}"`;
  if (name.includes(" ")) return { problem, hint: "write Name, Name as Other, or without Name" };
  return { problem, hint: didYouMean(name, names) ?? `it has ${names.join(", ")}` };
}
