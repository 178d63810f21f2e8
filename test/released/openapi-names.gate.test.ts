import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { callsOf } from "../../codegen/model/service-model.ts";
import { openApiDocument } from "../../codegen/openapi/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { api } from "./programs/courier/generated/http.ts";

function namesIn(document: string): readonly string[] {
  const { schemas, responses } = JSON.parse(document).components;
  return [...Object.keys(schemas), ...Object.keys(responses), ...(document.match(/"operationId":"\w+"/g) ?? [])];
}

test("the names in the OpenAPI document of 0.2.0 stay, because generated clients take theirs from them", () => {
  const file = join(import.meta.dirname, "programs/courier/courier.yaml");
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.diagnostics));
  const model = lowerSchema(loaded.document);
  const today = namesIn(JSON.stringify(openApiDocument(model, callsOf(model))));
  expect(namesIn(api.openApi).filter((name) => !today.includes(name))).toEqual([]);
});
