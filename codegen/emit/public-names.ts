import { Unsupported } from "./unsupported.ts";

/**
 * The names of one scope that programs use. A clash is refused rather than resolved with a numeric suffix. With suffixes,
 * an addition to the schema could change the meaning of an existing name.
 */
export class PublicNames {
  readonly #language: string;
  readonly #owners = new Map<string, string>();

  constructor(language: string) {
    this.#language = language;
  }

  /** Returns the name. `owner` describes the named thing, such as `the value Motor.Stop`. */
  claim(name: string, owner: string): string {
    const other = this.#owners.get(name) ?? owner;
    if (other !== owner)
      throw new Unsupported(`in ${this.#language}, ${name} would be both ${other} and ${owner}; rename the newer one`);
    this.#owners.set(name, owner);
    return name;
  }
}
