import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { EarlierVectors } from "../codegen/emit/generated-file.ts";
import type { BuildRecord, Digests } from "./build-record.ts";

/**
 * Reuses the vectors of the versions that an edit has not changed, which are usually all frozen ones. Each version is a
 * step of the record, so its files are only reused while they are as the generator has written them.
 */
export class RecordedVectors {
  readonly #record: BuildRecord;
  readonly #generator: Digests;
  readonly #computed: { readonly step: string; readonly inputs: Digests; readonly paths: readonly string[] }[] = [];

  constructor(record: BuildRecord, generator: Digests) {
    this.#record = record;
    this.#generator = generator;
  }

  /** The generator's option `earlierVectors` for an output folder. */
  inFolder(folder: string): EarlierVectors {
    return (names, modelInputs) => {
      const paths = names.map((name) => join(folder, name));
      const step = paths.join(" and ");
      const inputs = { ...this.#generator, "the model": createHash("sha256").update(modelInputs).digest("base64") };
      if (this.#record.isCurrent(step, inputs))
        return names.map((name) => ({ name, text: readFileSync(join(folder, name), "utf8") }));
      this.#computed.push({ step, inputs, paths });
      return undefined;
    };
  }

  /** Records the vectors that the generator had to compute. Call it after their files are written. */
  addComputed(): void {
    for (const { step, inputs, paths } of this.#computed) this.#record.add(step, inputs, paths);
  }
}
