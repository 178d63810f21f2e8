import { ExampleValues } from "../../interpret/example-values.ts";
import { NotEncodable } from "../../interpret/number-form.ts";
import { readFrame } from "../../interpret/read-frame.ts";
import { writeFrame } from "../../interpret/write-frame.ts";
import type { Family, VersionModel } from "../../model/model.ts";
import { type Block, paragraph } from "./block.ts";
import { type Described, isVersioned, type ManualSource, messageLayouts, versionsText } from "./manual-source.ts";
import { byteCount } from "./sizes.ts";

/** The examples of a schema as frames, with the meaning of each byte. */
export class WorkedExamples {
  readonly #source: ManualSource;

  constructor(source: ManualSource) {
    this.#source = source;
  }

  /** One example for each layout of the message, in the first version with this layout; then the further examples. */
  blocksOf(family: Family, message: Described): Block[] {
    return messageLayouts(family, message, this.#source).flatMap((versions) => {
      const [first] = versions;
      return first === undefined ? [] : this.#inVersion(family, message, first, versions);
    });
  }

  #inVersion(family: Family, message: Described, version: VersionModel, alike: readonly VersionModel[]): Block[] {
    const { model, functions } = this.#source;
    return new ExampleValues(version).ofMessage(family.name, message.name).map(({ name, value }) => {
      const what = name === undefined ? `Example of ${message.name}` : `Example ${name}`;
      let bytes: Uint8Array;
      try {
        ({ bytes } = writeFrame(version, family.name, value, functions));
      } catch (error) {
        if (!(error instanceof NotEncodable)) throw error;
        return paragraph(`${what}: the examples of its fields give no frame, because ${error.about(message.name)}.`);
      }
      const caption = `${what}${this.#where(version, alike)} (${byteCount(bytes.length)})`;
      return { kind: "example", caption, frame: bytes, reading: readFrame(bytes, model, family.name, functions) };
    });
  }

  /**
   * Names the versions of an example. Frames of the other versions with the same fields differ only in the version
   * number.
   */
  #where(version: VersionModel, alike: readonly VersionModel[]): string {
    if (!isVersioned(this.#source)) return "";
    const others = alike.filter((other) => other !== version);
    const same = others.length === 0 ? "" : `, only the number differs in ${versionsText(others)}`;
    return ` in version ${version.number}${same}`;
  }
}
