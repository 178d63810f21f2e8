import type { Model } from "../../model/model.ts";
import { lengthFields } from "../../plan/frame-length.ts";
import { isVersioned, messagesIn, messagesOf } from "../../plan/frame-parts.ts";
import type { FieldDeclaration } from "../../plan/shapes.ts";
import { customFunctions } from "../custom-functions.ts";
import { runtimeSource } from "../runtime-source.ts";
import { std } from "./libraries.ts";

/** Words that Go writes in capitals. */
const initialisms =
  /(?:Api|Cpu|Dns|Html|Http|Https|Id|Ip|Json|Sql|Tcp|Tls|Ttl|Udp|Uid|Uri|Url|Utf8|Uuid|Xml)(?=s?(?:[A-Z0-9_]|$))/g;

/** `requestId` → `RequestID` */
export function goName(name: string): string {
  const words = name.replaceAll(/[^A-Za-z0-9]+(.)?/g, (_, first = "") => String(first).toUpperCase());
  const exported = /^[0-9]/.test(words) ? `N${words}` : words.charAt(0).toUpperCase() + words.slice(1);
  return exported.replaceAll(initialisms, (found) => found.toUpperCase());
}

/**
 * The Go names of a struct's fields, by their names in the schema. A field in which nil stands for the default has a suffix. Under
 * its own name, a program that sets nil to mean null or empty would compile, and send the default.
 */
export function fieldNames(fields: readonly FieldDeclaration[]): ReadonlyMap<string, string> {
  const taken = new Set<string>();
  const own = fields.map((field) => [field, free(goName(field.name), taken)] as const);
  return new Map(own.map(([{ name, isWrapped }, text]) => [name, isWrapped ? free(`${text}OrDefault`, taken) : text]));
}

/** The names of a package that the schema gives: types and the values of enums. */
export class PackageNames {
  readonly #names = new Map<string, string>();
  readonly #taken = new Set(["CRC32", "FrameLength", "ProtocolVersion", ...runtimeNames()]);
  readonly #checksums: ReadonlySet<string>;

  constructor(model: Model) {
    const { types, families } = model.all;
    if (isVersioned(model)) for (const { number } of model.versions) this.#taken.add(`V${number}`);
    const { values, checksums } = customFunctions(model);
    this.#checksums = new Set(checksums.map(checksumName));
    for (const name of values) this.#taken.add(customType(name));
    for (const { typeName } of families)
      for (const verb of ["Append", "Decode"]) this.#taken.add(verb + goName(typeName));
    for (const { family } of lengthFields(model))
      if (family !== undefined) this.#taken.add(`FrameLengthOf${goName(family.typeName)}`);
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

  /** Whether a variable with this name would hide something that generated functions use. */
  isNeeded(name: string): boolean {
    return isReserved(name) || this.#checksums.has(name) || /^(?:append|read)[A-Z]/.test(name);
  }

  #add(key: string, wanted: string): void {
    if (!this.#names.has(key)) this.#names.set(key, free(goName(wanted), this.#taken));
  }
}

/** Gives the variables of one function names of their own. */
export class LocalNames {
  readonly #taken = new Set<string>();
  readonly #names: PackageNames;

  constructor(names: PackageNames) {
    this.#names = names;
  }

  /** `payloadSize` for the field `payload` and the suffix `Size`. */
  declare(name: string, suffix = ""): string {
    const wanted = goName(name).replace(/^[A-Z]+?(?=[A-Z][a-z]{2}|[^A-Z]|$)/, (first) => first.toLowerCase()) + suffix;
    let found = free(this.#names.isNeeded(wanted) ? `the${goName(wanted)}` : wanted, this.#taken);
    // A numeric suffix can turn the name into a reserved one, such as `int8`.
    while (this.#names.isNeeded(found)) found = free(`the${goName(found)}`, this.#taken);
    return found;
  }
}

/** The name of the package: the protocol, with a suffix if Go would not build or import a package of that name. */
export function packageName(protocol: string): string {
  const isSpecial =
    keywords.has(protocol) || /^(?:main|documentation|aux|con|nul|prn|(?:com|lpt)[1-9])$/.test(protocol);
  return isSpecial ? `${protocol}wire` : protocol;
}

/** The type that a program declares for `function<name>`. */
export function customType(name: string): string {
  return `${goName(name)}Value`;
}

/** The function that a program declares for `check<T, name>`. */
export function checksumName(name: string): string {
  return isReserved(name) ? `${name}Checksum` : name;
}

function isReserved(name: string): boolean {
  return (
    keywords.has(name) ||
    usedWords.has(name) ||
    runtimeNames().has(name) ||
    /^(?:decode|encode|known)[A-Z]|^(?:pattern|encoding|wireChecksum|wireScale)\d/.test(name)
  );
}

const keywords: ReadonlySet<string> = new Set(
  `break case chan const continue default defer else fallthrough for func go goto if import interface map package range return select
  struct switch type var`.split(/\s+/),
);

/** Predeclared names and packages that generated code uses, and the variables of all its functions. */
const usedWords: ReadonlySet<string> = new Set([
  ...`any append bool byte cap copy error false float32 float64 init int int8 int16 int32 int64 len make max min new nil rune string true
  uint8 uint16 uint32 uint64 fmt hex slices b data start end err refused none memory message used value`.split(/\s+/),
  ...Object.keys(std),
]);

let declaredByRuntime: ReadonlySet<string> | undefined;

/** All that `wire.go` and `pattern.go` declare. */
function runtimeNames(): ReadonlySet<string> {
  declaredByRuntime ??= new Set(
    ["wire", "pattern"]
      .flatMap((file) => [
        ...runtimeSource(`go/runtime/${file}.go`).matchAll(/^(?:(?:func|type|const) |\t(?=Code[A-Z]))(\w+)/gm),
      ])
      .map(([, name = ""]) => name),
  );
  return declaredByRuntime;
}

/** Adds a number to a name that is taken, and takes the result. */
export function free(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let number = 2; taken.has(name); number++) name = `${wanted}${number}`;
  taken.add(name);
  return name;
}
