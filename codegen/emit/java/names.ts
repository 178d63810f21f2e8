import { acronymSnakeCase, camelCase } from "../../model/naming.ts";

/** The name of a class. A reserved name gets a trailing `_`, which no name of a schema has. */
export function typeName(name: string): string {
  const isReserved = libraryTypes.has(name) || ownFiles.test(name) || devices.test(name);
  return isReserved ? `${name}_` : name;
}

/** The name of a record's component, or of a custom checksum. */
export function memberName(name: string): string {
  return keywords.has(name) || inheritedMethods.has(name) ? `${name}_` : name;
}

/** `NotLeader` → `NOT_LEADER` */
export function constantName(name: string): string {
  return acronymSnakeCase(name).toUpperCase();
}

/** The default package: the protocol, with a suffix if Java would not accept it. */
export function packageName(protocol: string): string {
  return isPackageName(protocol) ? protocol : `${protocol}wire`;
}

/** The JVM loads no classes of programs from `java` and its subpackages. */
export function isPackageName(name: string): boolean {
  const parts = name.split(".");
  const isValid = (part: string) => /^[a-z_]\w*$/.test(part) && !keywords.has(part) && !devices.test(part);
  return parts[0] !== "java" && parts.every(isValid);
}

/** Gives each variable of a method its own name, because Java has no shadowing. */
export class LocalNames {
  readonly #taken = new Set(["data", "cursor", "out", "memory", "refusal"]);

  declare(name: string, role = ""): string {
    const wanted = camelCase(name.replaceAll(/\W/g, "") + role);
    let found = keywords.has(wanted) || wanted === "yield" ? `${wanted}_` : wanted;
    for (let number = 2; this.#taken.has(found); number++) found = wanted + number;
    this.#taken.add(found);
    return found;
  }
}

/** The classes that generated code imports, by their packages. */
export const importedTypes: Readonly<Record<string, readonly string[]>> = {
  "java.net": ["Inet4Address", "Inet6Address"],
  "java.util": ["ArrayList", "Arrays", "HashMap", "LinkedHashMap", "List", "Map", "Optional", "UUID"],
};

/**
 * A class of the package would hide these from the generated code. Programs rely on the names of their types, so this
 * list must not grow: a runtime file imports any other class that it needs, even from `java.lang`.
 */
const libraryTypes: ReadonlySet<string> = new Set([
  ...Object.values(importedTypes).flat(),
  ...`Boolean Byte Character Double Float IllegalArgumentException IllegalStateException Integer Long Math Number Object Override
  RuntimeException Short String StringBuilder SuppressWarnings System`.split(/\s+/),
]);

/** The files in `runtime/`. */
export const runtimeClasses: readonly string[] =
  `StreamDecoder Versioned WireAddresses WireBytes WireChecksum WireCursor WireCutter
  WireEncoding WireErrors WireException WireFinder WireLine WirePattern WireQueue WireScale WireStep WireValues WireWriter`.split(
    /\s+/,
  );

/** These ignore case, as the file systems of Windows and macOS do. */
const ownFiles = new RegExp(
  `^(?:${runtimeClasses.join("|")}|Functions|ProtocolVersion|Scales|UnknownCase|WireConstants|Wire(?:De|En)coders\\d*)$`,
  "i",
);
const devices = /^(?:aux|con|nul|prn|(?:com|lpt)[1-9])$/i;

const keywords: ReadonlySet<string> = new Set(
  `_ abstract assert boolean break byte case catch char class const continue default do double else enum extends false final finally
  float for goto if implements import instanceof int interface long native new null package private protected public return short
  static strictfp super switch synchronized this throw throws transient true try void volatile while`.split(/\s+/),
);

/** The methods without parameters of `Object` and of messages. */
const inheritedMethods: ReadonlySet<string> = new Set(
  "clone encode finalize getClass hashCode notify notifyAll toString wait".split(" "),
);
