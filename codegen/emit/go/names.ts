import type { Model, Part, SequenceStep } from "../../model/model.ts";
import { propertiesOf } from "../../plan/fields.ts";
import { isVersioned, messagesIn, messagesOf } from "../../plan/frame-parts.ts";

/** Words that Go writes in capitals. */
const initialisms =
  /(?:Api|Cpu|Dns|Html|Http|Https|Id|Ip|Json|Sql|Tcp|Tls|Ttl|Udp|Uid|Uri|Url|Utf8|Uuid|Xml)(?=s?(?:[A-Z0-9_]|$))/g;

/** `requestId` → `RequestID` */
export function goName(name: string): string {
  const words = name.replaceAll(/[^A-Za-z0-9]+(.)?/g, (_, first = "") => String(first).toUpperCase());
  const exported = /^[0-9]/.test(words) ? `N${words}` : words.charAt(0).toUpperCase() + words.slice(1);
  return exported.replaceAll(initialisms, (found) => found.toUpperCase());
}

/** The fields of a struct, each with its name in Go. */
export function fieldNames(step: SequenceStep): ReadonlyMap<Part, string> {
  const taken = new Set<string>();
  return new Map(propertiesOf(step).map((part) => [part, free(goName(part.name ?? ""), taken)]));
}

/** The names of a package that the schema gives: types and the values of enums. */
export class PackageNames {
  readonly #names = new Map<string, string>();
  readonly #taken = new Set(["CRC32", "FrameLength", "ProtocolVersion", "UnknownCase", "WireError", "WireErrorCode"]);

  constructor(model: Model) {
    const { types, families } = model.all;
    if (isVersioned(model)) for (const { number } of model.versions) this.#taken.add(`V${number}`);
    for (const { name, step } of types) {
      this.#add(name, name);
      if (step.kind === "choice") for (const { type } of messagesOf(step)) this.#add(type.typeName, type.typeName);
    }
    for (const family of families) {
      this.#add(family.typeName, family.typeName);
      for (const { type } of messagesIn(model.all, family)) this.#add(type.typeName, type.typeName);
    }
    for (const { name, step } of types)
      if (step.kind === "number")
        for (const value of step.names ?? []) this.#add(`${name}.${value.name}`, name + goName(value.name));
  }

  /** The name of a type. */
  type(name: string): string {
    const found = this.#names.get(name);
    if (found === undefined) throw new Error(`no type is called ${name}`);
    return found;
  }

  /** The constant for a value of an enum. */
  constant(type: string, value: string): string {
    return this.type(`${type}.${value}`);
  }

  #add(key: string, wanted: string): void {
    if (!this.#names.has(key)) this.#names.set(key, free(goName(wanted), this.#taken));
  }
}

/** Gives the variables of one function names of their own. */
export class LocalNames {
  readonly #taken = new Set<string>();

  /** `suffix` keeps the name apart from those of Go and of functions: `payloadSize`. */
  declare(name: string, suffix: string): string {
    const words = goName(name);
    return free(words.charAt(0).toLowerCase() + words.slice(1) + suffix, this.#taken);
  }
}

function free(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let number = 2; taken.has(name); number++) name = `${wanted}${number}`;
  taken.add(name);
  return name;
}
