import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { emitJava } from "../../../../codegen/emit/java/emit-java.ts";
import { lowerSchema } from "../../../../codegen/model/lower.ts";
import { loadSchema } from "../../../../codegen/schema/load.ts";
import { newDirectory } from "../../../../test/support/directories.ts";
import { compileJava, isJavaMissing, javaSources, outputOf } from "../../../../test/support/java.ts";
import { anySeed } from "../../../../test/support/seed.ts";
import { runCodecs } from "../run-codecs.ts";

test.skipIf(isJavaMissing())("codecs that continue in further methods agree (needs javac and mvn)", async () => {
  const repeated = (line: (index: number) => string) =>
    Array.from({ length: 70 }, (_, index) => line(index)).join(", ");
  const texts = repeated((index) => `text${index}: { type: "string<u8>?", length: ..9, example: a, doc: Any. }`);
  const tagged = (name: string) =>
    repeated(
      (tag) => `${name}${tag}: { tag: ${tag}, doc: Any., fields: { byte: { type: u8, example: 1, doc: Any. } } }`,
    );
  const text = `protocol: large
doc: More fields and cases than one method takes.
frame: { tag: u8 }
types:
  Choice: { union: u8, doc: Any., cases: { ${tagged("Case")} } }
  Wide: { doc: Any., struct: {
    size: { type: u8, doc: Is set by the last method. }, ${texts}, choice: Choice, last: { type: bytes<size>, example: a, doc: Any. } } }
messages:
  packet: { ${tagged("Small")}, Large: { tag: 200, doc: Any., fields: { wide: Wide } } }
`;
  const loaded = loadSchema(text, "large.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const model = lowerSchema(loaded.document);
  const source = emitJava(model, { sourceName: "large.yaml" })
    .map((file) => file.text)
    .join("");
  for (const verb of ["encode", "decode"])
    for (const name of ["Choice", "Wide", "PacketMessage"])
      expect(source.includes(`${verb}${name}_2(`), verb + name).toBe(true);

  const schema = { file: "large.yaml", document: loaded.document, model, randomMessages: 300 };
  expect(await runCodecs((name) => name === "Java", [schema], anySeed())).toMatchObject([{ failures: [] }]);
});

test.skipIf(isJavaMissing())("a pattern with a group takes 1 MB of text in a heap of 64 MB (needs javac)", async () => {
  const field = "{ type: string<u32>, pattern: '^(?:[a-z0-9]|-)*$', example: a, doc: Any. }";
  const text = `protocol: slugs
doc: Has a long text.
frame: { tag: u8, maxSize: 2MiB }
messages: { packet: { Slug: { tag: 1, doc: Any., fields: { text: ${field} } } } }
`;
  const loaded = loadSchema(text, "slugs.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  const folder = newDirectory();
  const main = `public class Main {
  public static void main(String[] args) throws Exception {
    byte[] frame = java.nio.ByteBuffer.allocate(1_000_005).put((byte) 1).putInt(1_000_000).array();
    java.util.Arrays.fill(frame, 5, frame.length, (byte) 'a');
    System.out.println(((slugs.Slug) slugs.PacketMessage.decode(frame)).text().length());
    frame[frame.length - 1] = '_';
    try {
      slugs.PacketMessage.decode(frame);
    } catch (slugs.WireException refusal) {
      System.out.println("refused");
    }
  }
}`;
  const files = [
    ...emitJava(lowerSchema(loaded.document), { sourceName: "slugs.yaml" }),
    { name: "Main.java", text: main },
  ];
  for (const file of files) {
    mkdirSync(dirname(join(folder, file.name)), { recursive: true });
    writeFileSync(join(folder, file.name), file.text);
  }
  await compileJava(javaSources(folder), join(folder, "classes"));
  expect(await outputOf(["java", "-Xmx64m", "-cp", join(folder, "classes"), "Main"])).toBe("1000000\nrefused\n");
});
