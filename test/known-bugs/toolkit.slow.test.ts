import compiler from "kaitai-struct-compiler";
import { expect } from "vitest";
import { parse } from "yaml";
import { emitKaitai } from "../../codegen/emit/kaitai/emit-kaitai.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { documentOf } from "../support/document-of.ts";
import { knownBug } from "./known-bug.ts";

knownBug("kaitai-numbers", "the value of a v32 has 32 signed bits in Java", async () => {
  const document = documentOf(`protocol: shelf
frame: { tag: u8 }
messages: { client: { Put: { tag: 1, fields: { size: v32 } } } }
`);
  const [ksy] = emitKaitai(lowerSchema(document), { sourceName: "shelf.yaml" });
  const source = Object.values(await compiler.compile("java", parse(ksy?.text ?? ""), null, false)).join("");
  const typeOf = (method: string) => new RegExp(`public (\\w+) ${method}\\(\\)`).exec(source)?.[1];
  expect(typeOf("wideValue")).toBe("Long");
  return () => expect(typeOf("value")).toBe("Long");
});
