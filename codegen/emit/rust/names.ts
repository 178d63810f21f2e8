import { acronymSnakeCase } from "../../model/naming.ts";

/** Gives each thing a name that nothing else in its scope has. */
export class Scope {
  /** The number to try next after each name that is taken. */
  readonly #taken: Map<string, number>;

  constructor(...taken: readonly string[]) {
    this.#taken = new Map(taken.map((name) => [name, 2]));
  }

  declare(wanted: string): string {
    let name = wanted;
    for (let number = this.#taken.get(wanted) ?? 2; this.#taken.has(name); number++) {
      name = `${wanted}${number}`;
      this.#taken.set(wanted, number + 1);
    }
    this.#taken.set(name, 2);
    return name;
  }
}

/** The variables of a function. None may hide a function of the codec, whose names begin with these words. */
export class LocalScope extends Scope {
  override declare(wanted: string): string {
    return super.declare(/^(?:read_|write_|matches_pattern)/.test(wanted) ? `the_${wanted}` : wanted);
  }
}

/** The name of a field, variable or function: `session_id`, `r#type`. Three keywords cannot be raw. */
export function valueName(name: string): string {
  const snake = acronymSnakeCase(name);
  if (["crate", "self", "super"].includes(snake)) return `${snake}_`;
  return keywords.has(snake) ? `r#${snake}` : snake;
}

export function constantName(name: string): string {
  return acronymSnakeCase(name).toUpperCase();
}

/** The name of a type. It ends with `_` if Rust or the runtime already uses the name. */
export function typeName(name: string): string {
  return ["Self", "UnknownCase", "WireError", "WireErrorCode"].includes(name) ? `${name}_` : name;
}

export function variantName(name: string): string {
  return name === "Self" ? "Self_" : name;
}

/** The name of the crate or module: the protocol, with a suffix if Rust has a keyword or a crate of that name. */
export function packageName(protocol: string): string {
  const isSpecial =
    keywords.has(protocol) || /^(?:alloc|core|std|test|lib|main|aux|con|nul|prn|(?:com|lpt)[1-9])$/.test(protocol);
  return isSpecial ? `${protocol}wire` : protocol;
}

const keywords: ReadonlySet<string> = new Set(
  `abstract as async await become box break const continue crate do dyn else enum extern false final fn for gen if impl in let loop
  macro match mod move mut override priv pub ref return self static struct super trait true try type typeof unsafe unsized use virtual
  where while yield`.split(/\s+/),
);
