/** `npm run bench -- grpc` compares the calls of Python, Go and Java with their own gRPC. See bench/README.md. */
import { build as buildGo } from "./calls/go/build.ts";
import { build as buildJava } from "./calls/java/build.ts";
import { ProgramPair } from "./calls/program-pair.ts";
import { build as buildPython } from "./calls/python/build.ts";
import { chosen, readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import { type ShapeName, shapes } from "./show/calls.ts";
import { type GrpcCell, type LanguageName, languageTitles } from "./show/grpc.ts";

const builds = {
  asyncio: () => buildPython("asyncio"),
  threads: () => buildPython("threads"),
  go: buildGo,
  java: buildJava,
};
const allLanguages = Object.keys(languageTitles) as LanguageName[];
const allShapes = Object.keys(shapes) as ShapeName[];
const options = readOptions({ only: `some of ${allLanguages.join(",")}`, shapes: `some of ${allShapes.join(",")}` });
const shapeNames = chosen(options.shapes, allShapes);
const { rounds, turnMs } = options.quick ? { rounds: 1, turnMs: 100 } : { rounds: 5, turnMs: 700 };

const cells: GrpcCell[] = [];
for (const language of chosen(options.only, allLanguages)) {
  progress(`measuring ${language}`);
  const commands = builds[language]();
  using ours = await ProgramPair.start(commands.hawser);
  using theirs = await ProgramPair.start(commands.grpc);
  // On one core, the JVM needs this long to compile the hot code.
  const warmUpMs = turnMs * (language === "java" ? 10 : 1);
  for (const shape of shapeNames) for (const pair of [ours, theirs]) await pair.warmUp(shape, warmUpMs);
  for (let round = 0; round < rounds; round++) {
    const order = round % 2 === 0 ? [ours, theirs] : [theirs, ours];
    for (const shape of shapeNames) for (const pair of order) await pair.measure(shape, turnMs);
  }
  cells.push(
    ...shapeNames.map((shape) => ({ language, shape, ours: ours.medians(shape), theirs: theirs.medians(shape) })),
  );
}
report("grpc", { cells });
