import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Document, parse, visit } from "yaml";
import { root } from "../codecs/schemas.ts";
import { type Definition, doc } from "./draw.ts";

export const STORED_FILE = "verify/conformance/random-schemas/stored-schemas.yaml";

/** The stored schemas by their descriptions. Their protocols differ, so that they can be compiled together. */
export function storedSchemas(
  text: string = readFileSync(join(root, STORED_FILE), "utf8"),
): ReadonlyMap<string, Definition> {
  const entries = Object.entries<Definition>(parse(text));
  return new Map(entries.map(([name, schema], index) => [name, { protocol: `stored${index}`, doc, ...schema }]));
}

/** The text that adds a schema to the file. */
export function storedEntry(description: string, { protocol: _, doc: __, ...schema }: Definition): string {
  const document = new Document({ [description]: schema }, { aliasDuplicateObjects: false });
  visit(document, {
    Map(_key, node) {
      node.flow = node.has("doc");
    },
  });
  return document.toString({ lineWidth: 120 });
}
