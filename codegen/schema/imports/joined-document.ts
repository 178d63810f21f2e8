import { dirname, relative } from "node:path";
import {
  answerFamilies,
  askFamilies,
  familiesIn,
  type Renaming,
  renamedFlow,
  renamedPair,
} from "../../model/flow-messages.ts";
import { refusalsOfCalls } from "../../model/service-model.ts";
import { type FamilyDefinition, isLibrary, type SchemaDocument } from "../document.ts";
import { child } from "../schema-source.ts";
import { locate } from "./import-paths.ts";
import type { SchemaFile } from "./schema-files.ts";
import { type Definition, hasBitFields, hasFlags, usesFunctions, withByteOrder } from "./type-texts.ts";

/** A type or a message, and where it comes from. */
export interface Entry {
  readonly pointer: string;
  /** Its pointer in the file that defines it. This differs from `pointer` if an import has renamed it. */
  readonly homePointer: string;
  /** Set only for a message. */
  readonly family?: string;
  readonly name: string;
  readonly definition: Definition;
  readonly home: SchemaFile;
  /** `undefined` means the byte order of the importing schema. */
  readonly byteOrder?: "big" | "little" | undefined;
  readonly bitOrder?: "big" | "little" | undefined;
  readonly trueByte?: 1 | 255 | undefined;
}

/** The definitions that a file has or imports, by their pointers. */
export type Scope = ReadonlyMap<string, Entry>;

/**
 * Merges all definitions of a scope into one document, and adds their positions to the root's source. Returns
 * `undefined` after an error.
 */
export function joinedDocument(root: SchemaFile, scope: Scope): SchemaDocument | undefined {
  const { document } = root;
  const imported = [...scope.values()].filter(({ home }) => home !== root);
  const homes = [...new Set(imported.map(({ home }) => home))];
  for (const home of homes) {
    const pointers = imported
      .filter((entry) => entry.home === home)
      .map(({ pointer, homePointer }) => [pointer, homePointer] as const);
    root.source.adopt(new Map(pointers), home.source, home.sink);
  }
  if (!checkBitOrder(root, imported) || !checkTrueByte(root, imported)) return undefined;
  const { byteOrder: usual = "big" } = document.frame;
  const definitionsOf = (family: string | undefined) =>
    Object.fromEntries(
      [...scope.values()]
        .filter((entry) => entry.family === family)
        .map(({ name, definition, byteOrder = usual }) => [
          name,
          byteOrder === usual ? definition : withByteOrder(definition, byteOrder),
        ]),
    );
  const families = new Set([...scope.values()].flatMap(({ family }) => family ?? []));
  if (families.size === 0 && !isLibrary(document)) {
    root.sink.report("S012", root.source.key(""), 'the schema lacks "messages"', "write them, or import a family");
    return undefined;
  }
  const joined = {
    ...document,
    ...functionsOf(root, imported),
    types: definitionsOf(undefined) as SchemaDocument["types"],
    messages: Object.fromEntries([...families].map((family) => [family, definitionsOf(family) as FamilyDefinition])),
  };
  return homes.reduce<SchemaDocument>((all, home) => withRelationsOf(home, imported, all), joined);
}

/** Refuses imported bit fields with another `bitOrder`, because the import does not rewrite their types. */
function checkBitOrder({ document, source, sink }: SchemaFile, imported: readonly Entry[]): boolean {
  const { bitOrder: usual = "big" } = document.frame;
  const others = imported.filter(({ bitOrder = usual, definition }) => bitOrder !== usual && hasBitFields(definition));
  for (const { pointer, name, bitOrder } of others) {
    const message = `${name} has fields that share a byte in the order ${bitOrder}, and the schema that imports it has ${usual}`;
    sink.report(
      "I004",
      source.key(pointer),
      message,
      "give both the same frame.bitOrder, or write the order into the types: u4le",
    );
  }
  return others.length === 0;
}

/** Refuses imported flags with another `trueByte`, because the import would change their bytes. */
function checkTrueByte({ document, source, sink }: SchemaFile, imported: readonly Entry[]): boolean {
  const { trueByte: usual = 1 } = document.frame;
  const others = imported.filter(({ trueByte = usual, definition }) => trueByte !== usual && hasFlags(definition));
  for (const { pointer, name, trueByte } of others) {
    const message = `${name} writes true as ${trueByte}, and the schema that imports it as ${usual}`;
    sink.report("I004", source.key(pointer), message, "give both the same frame.trueByte");
  }
  return others.length === 0;
}

/**
 * The module of custom functions. A schema without its own `functions` uses the module of the first imported definition
 * that needs one.
 */
function functionsOf(root: SchemaFile, imported: readonly Entry[]): Pick<SchemaDocument, "functions"> {
  const user = imported.find(
    ({ home, definition }) => home.document.functions !== undefined && usesFunctions(definition),
  );
  if (root.document.functions !== undefined || user === undefined) return {};
  const module = locate(user.home.file, user.home.document.functions ?? "");
  const path = relative(dirname(root.file), module).replaceAll("\\", "/");
  return { functions: path.startsWith("../") ? path : `./${path}` };
}

/**
 * Imports the reserved tags of imported families, the flows and `calls` among their messages, and the statuses of refusals. The
 * schema's own entries take precedence.
 */
function withRelationsOf(home: SchemaFile, imported: readonly Entry[], document: SchemaDocument): SchemaDocument {
  const messages = imported.filter((entry) => entry.home === home && entry.family !== undefined);
  const reserved = Object.entries(home.document.reserved ?? {}).flatMap(([name, tags]) => {
    const family = messages.find(({ homePointer }) => homePointer.startsWith(`${child("/messages", name)}/`))?.family;
    return family === undefined ? [] : [[family, [...(document.reserved?.[family] ?? []), ...tags]]];
  });
  const nameHere: NameHere = ([family = ""], name) =>
    messages.find(({ homePointer }) => homePointer === child(child("/messages", family), name))?.name;
  const { flows, calls } = flowsOf(home.document, nameHere);
  const related: SchemaDocument = {
    ...document,
    ...(reserved.length === 0 ? {} : { reserved: { ...document.reserved, ...Object.fromEntries(reserved) } }),
    ...(flows.length === 0 ? {} : { flows: { ...Object.fromEntries(flows), ...document.flows } }),
    ...(calls.length === 0 ? {} : { calls: { ...Object.fromEntries(calls), ...document.calls } }),
  };
  const refusals = refusalsOfCalls(related);
  const statuses = Object.entries(home.document.statuses ?? {}).flatMap(([name, status]) =>
    ["result", "queryResult"].flatMap((family) => {
      const here = nameHere([family], name);
      return here !== undefined && refusals.includes(here) ? [[here, status]] : [];
    }),
  );
  if (statuses.length === 0) return related;
  return { ...related, statuses: { ...Object.fromEntries(statuses), ...document.statuses } };
}

/** The name under which a message is imported; `undefined` if it is not. */
type NameHere = (families: readonly string[], name: string) => string | undefined;

/** The entries of `flows` and `calls` whose messages are all imported. */
function flowsOf(home: SchemaDocument, nameHere: NameHere) {
  const familiesOf = familiesIn(home);
  const ifWhole = <Value>(key: string, ask: string, rename: (renaming: Renaming) => Value): [string, Value][] => {
    let isWhole = true;
    const here = (families: readonly string[], name: string) => {
      const found = nameHere(families, name);
      isWhole &&= found !== undefined;
      return found ?? name;
    };
    const renamed = rename({
      ask: (name) => here(askFamilies(name, familiesOf), name),
      answer: (name) => here(answerFamilies(name, ask, familiesOf), name),
    });
    return isWhole ? [[key, renamed]] : [];
  };
  return {
    flows: Object.entries(home.flows ?? {}).flatMap(([name, flow]) =>
      ifWhole(name, flow.ask, (renaming) => renamedFlow(flow, renaming)),
    ),
    calls: Object.entries(home.calls ?? {}).flatMap(([key, entry]) =>
      ifWhole(key, "", (renaming) =>
        typeof entry === "string" ? renaming.answer(entry) : renamedPair(entry, renaming),
      ),
    ),
  };
}
