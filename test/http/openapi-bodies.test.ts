import { Ajv2020 } from "ajv/dist/2020.js";
import { expect, test } from "vitest";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { callsOf } from "../../codegen/model/service-model.ts";
import { openApiDocument } from "../../codegen/openapi/document.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

const SCHEMA = `
protocol: post
doc: Two kinds of work with one result in common.
frame: { tag: u8 }
messages:
  work:
    Letter: { tag: 1, doc: "Send a letter." }
    Parcel: { tag: 2, doc: "Send a parcel." }
  workResult:
    Sent: { tag: 1, doc: "It is on its way." }
    TooHeavy: { tag: 2, doc: "The post does not take it." }
flows:
  letter: { ask: Letter, answer: [Sent] }
  parcel: { ask: Parcel, answer: [Sent, TooHeavy] }
`;

test("a result must name its type only where the route takes several", () => {
  const loaded = loadSchema(SCHEMA, "post.yaml");
  if (!loaded.ok) throw new Error("the schema of the test is wrong");
  const model = lowerSchema(loaded.document);
  const { paths, components } = JSON.parse(JSON.stringify(openApiDocument(model, callsOf(model))));
  const accepts = (kind: string, body: object) => {
    const { content } = paths[`/work/${kind}/{workId}/{attempt}/done`].post.requestBody;
    return new Ajv2020({ strict: false }).validate({ ...content["application/json"].schema, components }, body);
  };
  expect([accepts("Letter", {}), accepts("Parcel", {}), accepts("Parcel", { type: "Sent" })]).toEqual([
    true,
    false,
    true,
  ]);
  expect([accepts("Letter", { type: null }), accepts("Parcel", { type: null })]).toEqual([true, false]);
});
