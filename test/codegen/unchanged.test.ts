import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lowerSchema, lowerVersions } from "../../codegen/model/lower.ts";
import { documentOf } from "../support/document-of.ts";
import { root } from "../support/run-program.ts";
import { emittedSchemas, ownSchemas } from "./project-schemas.ts";

test.each([...ownSchemas, ...emittedSchemas])("each version of %s is the same without its predecessor", (file) => {
  const document = documentOf(readFileSync(join(root, file), "utf8"), file);
  for (const version of lowerSchema(document).versions)
    expect(lowerVersions(document, [version.number]).versions).toStrictEqual([version]);
});
