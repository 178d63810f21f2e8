/** `npm run bench -- calls` compares typed calls and sessions with other toolkits. See bench/README.md. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { Pair } from "./calls/pair.ts";
import { compilers } from "./compilers.ts";
import { chosen, readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import { type ShapeName, type StackName, shapes, stackTitles } from "./show/calls.ts";
import { killPeersAtExit } from "./transport/process.ts";

const allStacks = Object.keys(stackTitles) as StackName[];
const allShapes = Object.keys(shapes) as ShapeName[];
const options = readOptions({ stacks: `some of ${allStacks.join(",")}`, shapes: `some of ${allShapes.join(",")}` });
const stackNames = chosen(options.stacks, allStacks);
const shapeNames = chosen(options.shapes, allShapes);
const { rounds, turnMs, warmUpShare } = options.quick
  ? { rounds: 1, turnMs: 100, warmUpShare: 0.01 }
  : { rounds: 5, turnMs: 700, warmUpShare: 1 };

killPeersAtExit();
if (stackNames.includes("connect")) await compileForConnect();
const pairs: Pair[] = [];
for (const stack of stackNames) {
  progress(`warming up ${stack}`);
  const pair = await Pair.start(stack);
  pairs.push(pair);
  for (const shape of shapeNames) if (pair.has(shape)) await pair.warmUp(shape, shapes[shape].warmUp * warmUpShare);
}
for (let round = 0; round < rounds; round++) {
  progress(`round ${round + 1} of ${rounds}`);
  const order = round % 2 === 0 ? pairs : pairs.toReversed();
  for (const shape of shapeNames) for (const pair of order) if (pair.has(shape)) await pair.measure(shape, turnMs);
}
for (const pair of pairs) await pair.stop();
const cells = shapeNames.flatMap((shape) => pairs.filter((pair) => pair.has(shape)).map((pair) => pair.cellOf(shape)));
report("calls", { cells });

async function compileForConnect(): Promise<void> {
  const folder = join(import.meta.dirname, "calls");
  mkdirSync(join(folder, "compiled"), { recursive: true });
  await compilers["protobuf-es"](join(folder, "echo.proto"), join(folder, "compiled/protobuf-es.js"));
}
