/** The shortcuts for a long history lose no check. */
import { expect, test } from "vitest";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { modelOfVersion, openApiOfVersion } from "../../codegen/openapi/versions.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { OpenApiDocuments } from "../../runtime/service/http/messages/openapi-documents.ts";
import { longHistory } from "../support/long-history.ts";
import type { Untyped } from "../support/short-project.ts";

test("an edit of an old release is refused, whichever files have it", async () => {
  const project = await longHistory(10);
  expect(JSON.parse(project.read("schema.lock.json"))).toMatchObject({ lock: 5, verified: expect.any(String) });
  const checkWith = async (edits: Readonly<Record<string, (text: string) => string>>) => {
    const texts = Object.keys(edits).map((name) => [name, project.read(name)] as const);
    for (const [name, text] of texts) project.write(edits[name]?.(text) ?? "", name);
    const outcome = await project.run("check");
    for (const [name, text] of texts) project.write(text, name);
    return outcome;
  };
  const refusal = (text: string) => ({ exitCode: 1, printed: expect.stringContaining(text) });

  // Only release 3 changes its bytes: it loses the field.
  const laterField = (text: string) => text.replace(/(extra3: .*since: )3/, "$14");
  expect(await checkWith({ "schema.history.yaml": laterField })).toMatchObject(refusal("in release 3"));
  const narrowerLock = (text: string) => text.replace('"type":"i53"', '"type":"i32"');
  expect(await checkWith({ "schema.lock.json": narrowerLock })).toMatchObject(refusal("version 1 records wire"));
  const narrower = (text: string) => text.replaceAll("i53", "i32").replaceAll("amount: int", "amount: i32");
  expect(
    await checkWith({ "schema.yaml": narrower, "schema.history.yaml": narrower, "schema.lock.json": narrower }),
  ).toMatchObject(refusal("it was edited"));

  const withoutDigest = (text: string) => text.replace(/"verified": .*\n/, "").replace('"lock": 5', '"lock": 4');
  expect(await checkWith({ "schema.lock.json": withoutDigest })).toMatchObject({ exitCode: 0, printed: "" });
});

test("each release has its own OpenAPI document and its own layouts in the catalog", async () => {
  const project = await longHistory(4);
  const { api } = await project.build();
  const { document } = loadSchema(project.read(), project.schema) as Untyped;
  const documents = new OpenApiDocuments({ api, basePath: "" } as Untyped);
  for (const release of [1, 2, 3, 4]) {
    const served = JSON.parse(Buffer.from(documents.of(release)).toString());
    const expected = openApiOfVersion(modelOfVersion(lowerSchema(document), document, release));
    expect(served.components).toEqual(expected.components);
    expect(Object.values(served.paths)).toEqual(Object.values(expected.paths));
  }

  const layouts = api.definition.catalog.layouts.filter(({ name }) => name === "table3");
  expect(layouts.map(({ version, values }) => [version, values[0]?.[1], values.at(-1)?.[0]])).toEqual([
    [1, "u16be = 1", "title"],
    [2, "u16be = 2", "title"],
    [3, "u16be = 3", "extra3?"],
    [4, "u16be = 4", "extra3?"],
  ]);
});
