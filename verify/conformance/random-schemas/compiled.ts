import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ksyId } from "../../../codegen/emit/kaitai/emit-kaitai.ts";
import { Unsupported } from "../../../codegen/emit/unsupported.ts";
import { generate } from "../../../codegen/generate.ts";
import { dissectWithLua54 } from "../../../test/support/wireshark/lua54.ts";
import { asShown } from "../../../test/support/wireshark/shown-message.ts";
import { findAll } from "../../../test/support/wireshark/tshark.ts";
import { withoutPatterns } from "../codecs/c/c.ts";
import { runCodecs } from "../codecs/run-codecs.ts";
import { type CheckedSchema, root } from "../codecs/schemas.ts";
import { javaReaderErrors } from "../kaitai-java.ts";
import { kaitaiObjects } from "../kaitai-javascript.ts";
import { run } from "../run-command.ts";
import { Examined } from "./examined.ts";
import { randomSchema } from "./random-schema.ts";
import { Samples } from "./samples.ts";

/** Whether all languages can have a schema, and each of its messages has vectors. */
export function isPortable(examined: Examined): boolean {
  const { schema } = examined;
  if (schema.model.functions !== undefined) return false;
  try {
    for (const output of ["python", "go", "rust", "java"] as const) examined.files(output);
    if (!examined.loaded.text.includes("pattern:")) examined.files("c");
    else
      generate(withoutPatterns(schema).document, {
        emit: ["c"],
        wireImport: "",
        importExtension: ".js",
        sourceName: "",
      });
  } catch (error) {
    if (error instanceof Unsupported) return false;
    throw error;
  }
  return examined.subjects.every((subject) => Samples.of(examined, subject).isComplete);
}

/** The first random schemas from a seed on that all languages can have. */
export function portableSchemas(seed: number, count: number): readonly CheckedSchema[] {
  const schemas: CheckedSchema[] = [];
  for (let next = seed; schemas.length < count; next++) {
    const examined = Examined.of(randomSchema(next));
    if (examined !== undefined && isPortable(examined)) schemas.push(examined.schema);
  }
  return schemas;
}

/** Compiles schemas, and holds the results against the codec for TypeScript. `languages` can be `all`. */
export async function compiledFaults(
  batch: readonly Examined[],
  languages: readonly string[],
  seed: number,
): Promise<readonly string[]> {
  const isChosen = (name: string) => languages.includes("all") || languages.includes(name.toLowerCase());
  const folder = mkdtempSync(join(import.meta.dirname, "tmp-"));
  try {
    const faults = isChosen("typescript") ? [...(await typeErrors(batch, folder))] : [];
    for (const examined of batch) {
      if (isChosen("kaitai")) faults.push(...(await kaitaiFaults(examined)));
      if (isChosen("dissector")) faults.push(...dissectorFaults(examined, folder));
    }
    if (isChosen("kaitai-java") && batch.length > 0)
      faults.push(...(await javaReaderErrors(batch.map(({ schema }) => schema.model))));
    const outcomes = await runCodecs(
      isChosen,
      batch.map(({ schema }) => schema),
      seed,
    ).catch((error) => {
      return [{ name: "a build failed", failures: [String(error)], isSkipped: false }];
    });
    for (const { name, failures, isSkipped } of outcomes)
      faults.push(...(isSkipped ? ["its compiler is missing"] : failures).map((failure) => `${name}: ${failure}`));
    return faults;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** What the compiler says about the generated TypeScript, with this project's strict settings. */
async function typeErrors(batch: readonly Examined[], folder: string): Promise<readonly string[]> {
  for (const examined of batch) {
    const own = join(folder, examined.schema.model.protocol);
    mkdirSync(own);
    for (const [name, text] of [...examined.files("typescript"), ...examined.files("arbitraries")])
      writeFileSync(join(own, name), text);
  }
  writeFileSync(
    join(folder, "tsconfig.json"),
    JSON.stringify({ extends: join(root, "tsconfig.json"), include: ["."], exclude: [] }),
  );
  const { output, errors } = await run(folder, [
    process.execPath,
    join(root, "node_modules/typescript/bin/tsc"),
    "-p",
    ".",
  ]);
  return (output + errors).split("\n").filter((line) => /^\S/.test(line));
}

/** The readers of Kaitai Struct compile, and take every valid vector. They check that the frame ends with the message. */
async function kaitaiFaults(examined: Examined): Promise<readonly string[]> {
  const { model } = examined.schema;
  const faults: string[] = [];
  for (const subject of examined.subjects) {
    for (const version of model.versions) {
      const id = ksyId(model, version, subject.family);
      const ksy = examined.files("kaitai").get(`kaitai/${id}.ksy`);
      // Kaitai's readers fail at a case that `invalid: keep` would keep.
      if (ksy === undefined || examined.loaded.text.includes("invalid: keep") || isMisreadInJavaScript(ksy)) continue;
      let hex = "";
      try {
        const read = await kaitaiObjects(ksy);
        for (const vector of Samples.of(examined, subject).vectors) {
          hex = vector.hex;
          if (vector.version === version.number && "message" in vector) read(Buffer.from(hex, "hex"));
        }
      } catch (error) {
        // The tests' runtime reads 64 bits as a bigint, which the generated readers cannot use as a size.
        if (!String(error).includes("Cannot mix BigInt"))
          faults.push(`Kaitai: ${id} ${hex}: ${String(error).slice(0, 400)}`);
      }
    }
  }
  return faults;
}

/** Kaitai's runtime for JavaScript leaves the terminator in a text of UTF-16, which may decide. */
function isMisreadInJavaScript(ksy: string): boolean {
  return /type: strz\s+encoding: UTF-16/.test(ksy) && /== "|switch-on/.test(ksy.replaceAll("switch-on: tag", ""));
}

/** The dissector takes every valid vector, and says of an invalid one what the decoder says. It checks no patterns and checksums. */
function dissectorFaults(examined: Examined, folder: string): readonly string[] {
  const { protocol } = examined.schema.model;
  const [script, frames] = [join(folder, "dissector.lua"), join(folder, "frames.txt")];
  writeFileSync(script, [...examined.files("dissector").values()].join(""));
  const hasChecksum = examined.loaded.text.includes("check<");
  return examined.subjects.flatMap((subject) => {
    const sent = Samples.of(examined, subject).vectors.filter(
      (one) =>
        one.hex !== "" && !("rule" in one && (["pattern", "characters", "finite"].includes(one.rule) || hasChecksum)),
    );
    writeFileSync(frames, sent.map(({ hex }) => hex).join("\n"));
    const { packets } = dissectWithLua54(frames, protocol, script, subject.family.name);
    const wrong = sent.flatMap((vector, index) => {
      const items = packets[index] ?? [];
      const said = ["code", "path", "offset"].flatMap((part) =>
        findAll(items, `${protocol}.error.${part}`).map(({ show }) => show),
      );
      const expected = "code" in vector ? [vector.code, asShown(vector.path), vector.offset] : [];
      const hasFailed = findAll(items, "_ws.expert").some(({ line }) => /^Expert Info \(error/i.test(line));
      return `${said}` === `${expected}` && !hasFailed
        ? []
        : [`dissector: ${protocol} ${vector.id} ${vector.hex}: says ${said}, not ${expected}`];
    });
    return wrong.slice(0, 2);
  });
}
