/** `npm run bench -- bundle` measures how much each library's codec adds to a client's bundle. See bench/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { bundle, bundlePage } from "./bundle/bundle.ts";
import { clientCompilers } from "./bundle/client-compilers.ts";
import { type BundleFigures, pageSentence, sizesTable } from "./bundle/tables.ts";
import { compileSchemas } from "./codec/compiled.ts";
import { recordFigures } from "./figures.ts";
import { manyMessages } from "./many-messages/many-messages.ts";
import { writeTable } from "./readme.ts";

/** The libraries of the codec benchmark, without variants and without parts of Node. */
const libraries = [
  "hawser",
  "hawser-two-versions",
  "protobufjs",
  "protobuf-es",
  "avsc",
  "msgpackr",
  "bebop",
  "flatbuffers",
  "compact-encoding",
  "sia",
] as const;

/** Number of messages in version 1 of schema/messages.yaml. A client encodes one half and decodes the other. */
const messageCount = 17;
/** Number of messages in both versions together. */
const messageCountOfBoth = 21;

const folder = mkdtempSync(join(tmpdir(), "hawser-bench-"));
try {
  await compileSchemas(libraries);
  const figures = await measure();
  console.table(
    figures.map(({ library, messageCount: count, few, many }) => ({
      library,
      minified: few.minified,
      gzipped: few.gzipped,
      "each, minified": Math.round(few.messages.minified / count),
      "each, gzipped": Math.round(few.messages.gzipped / count),
      "200: minified": many?.minified,
      "200: gzipped": many?.gzipped,
    })),
  );
  const page = bundlePage();
  console.log(pageSentence(page));
  recordFigures("bundle", { libraries: figures });
  recordFigures("page", page);
  writeTable("bench/README.md", "bench:page", pageSentence(page));
  writeTable("bench/README.md", "bench:bundle", sizesTable(figures));
} finally {
  rmSync(folder, { recursive: true });
}

async function measure(): Promise<readonly BundleFigures[]> {
  const model = manyMessages();
  const all: BundleFigures[] = [];
  for (const library of libraries) {
    console.error(`${library} …`);
    const few = bundle(fileURLToPath(new URL(`./bundle/clients/${library}.ts`, import.meta.url)));
    const count = library === "hawser-two-versions" ? messageCountOfBoth : messageCount;
    const compile = clientCompilers[library];
    const compiled = compile === undefined ? {} : { many: bundle(await compile(model, join(folder, library))) };
    all.push({ library, messageCount: count, few, ...compiled });
  }
  return all;
}
