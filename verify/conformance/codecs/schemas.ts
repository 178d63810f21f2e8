import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ValueRecord } from "../../../codegen/interpret/value.ts";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import type { Model } from "../../../codegen/model/model.ts";
import type { SchemaDocument } from "../../../codegen/schema/document.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { otherSteps, protocolNames } from "../../../test/support/protocol-frames.ts";

export const root: string = join(import.meta.dirname, "../../..");

/** A schema whose codecs are compared. */
export interface CheckedSchema {
  readonly file: string;
  readonly document: SchemaDocument;
  readonly model: Model;
  /** Number of random messages for each family. */
  readonly randomMessages: number;
  /** Further messages of the first family, which may break the schema. */
  readonly messages?: readonly ValueRecord[];
  /** Encoders round the values of these messages, so decoders give other ones. */
  readonly isRounded?: boolean;
  /** Further frames of the first family, which may be no messages. */
  readonly frames?: readonly Uint8Array[];
}

/** hawser's own schemas, those of existing protocols, and those of tests that cover the rest of the language. */
export function checkedSchemas(randomMessages: number): readonly CheckedSchema[] {
  return files.map((file) => checkedSchema(file, randomMessages));
}

export function checkedSchema(file: string, randomMessages: number): CheckedSchema {
  const loaded = loadSchema(readFileSync(join(root, file), "utf8"), join(root, file));
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return { file, document: loaded.document, model: lowerSchema(loaded.document), randomMessages };
}

const files: readonly string[] = [
  ...readdirSync(join(root, "schema"))
    .filter((name) => name.endsWith(".yaml"))
    .map((name) => `schema/${name}`),
  "examples/key-value/kv.yaml",
  ...[
    "conditional-defaults",
    "defaults",
    "every-type",
    "nothing-in-one-version",
    "null-default",
    "parameter-names",
    "signed",
    "text-tags",
    "versions",
  ].map((name) => `test/codegen/emit/${name}.yaml`),
  ...["align", "bits", "corners", "costly", "earlier-forms", "growing", "numbers", "odd-tags", "same-choices"].map(
    (name) => `verify/conformance/schemas/${name}.yaml`,
  ),
  ...[
    "checksums",
    "choices",
    "circles",
    "composed",
    "ends",
    "headers",
    "numbers",
    "open",
    "scales",
    "signals",
    "strict",
  ].map((name) => `test/codegen/emit/steps/${name}.yaml`),
  ...["added-parts", "chosen-null", "unlisted-text", "wide-counts"].map(
    (name) => `verify/conformance/codecs/${name}.yaml`,
  ),
  ...["derived", "packed"].map((name) => `verify/conformance/scodec/${name}.yaml`),
  ...protocolNames.map((name) => `schema/protocols/${name}.yaml`),
  `test/support/${otherSteps}.yaml`,
];
