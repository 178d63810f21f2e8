/** The checks of the gate and of the full run. All have fixed seeds, so a change fails only for what it has changed. */
import { conformance, core, etcd, generator, type Inputs, servers, services, testInputs } from "./areas.ts";
import type { Step } from "./steps.ts";

export interface Check {
  /** A command, or the path of a test file. */
  readonly name: string;
  readonly inputs: Inputs;
  /** Commands that install something for it. Each runs once. */
  readonly needs?: readonly Step[];
}

const simulator = [...services, "verify/simulator"];
const etcdSimulator = [...core, ...etcd, "verify/etcd-simulation"];
const nemesis = [...servers, "verify/nemesis"];
const releases = [...servers, "verify/releases"];
const recovery = [...servers, "verify/recovery"];
const diskEvents = "kill-in-checkpoint,kill-in-conversion,flip-state-bit";
const benchPackages = "npm run bench -- packages";
const sitePackages = "npm ci --prefix site --loglevel error";

/** These have most constructs. The full run takes all schemas, and compiles random ones. */
const gateSchemas = ["schema/messages.yaml", "test/codegen/emit/every-type.yaml"].map((file) => `--schema ${file}`);

export const gateCommands: readonly Check[] = [
  { name: "npm run lint", inputs: "everything" },
  verify(`conformance --only codecs ${gateSchemas.join(" ")}`, conformance),
  verify("recovery --seed 2 --seeds 1 --steps 7", recovery),
  verify("protocol", "everything"),
  verify("simulate --seed 1 --seeds 8", simulator),
  verify("releases --seed 23 --seeds 1 --worlds 1 --steps 60", releases),
  verify("simulate-etcd --seed 1 --seeds 100", etcdSimulator),
];

const fullCommands: readonly Check[] = [
  verify("conformance --only readers", conformance),
  { name: "HAWSER_EFFORT=3 npm run verify -- conformance --only codecs --random 10000", inputs: conformance },
  verify("conformance --only emulated --random 50", conformance),
  verify("schemas --seed 1 --count 60 --languages all", conformance),
  verify("schemas --seed 1000 --count 100", conformance),
  verify("fuzz-c --seed 1 --inputs 20000", conformance),
  verify("fuzz --seed 1 --inputs 5000", [...generator, "verify/fuzz"]),
  verify("newer-etcd", [...etcd, "verify/newer-etcd", "test/engine"]),
  verify("simulate --seed 9 --seeds 122", simulator),
  verify("simulate-mutations", ["runtime/protocol", "runtime/service/machine", "verify/simulator"]),
  verify("simulate-etcd --seed 101 --seeds 100", etcdSimulator),
  verify("simulate-etcd --mutations --seeds 1500", [...etcd, "verify/etcd-simulation"]),
  verify("releases --seed 1 --seeds 12 --worlds 2", releases),
  verify("recovery --seed 3 --seeds 5", recovery),
  verify("recovery --seed 12 --seeds 1", recovery),
  // With an odd seed etcd keeps the snapshots, and with an even one the servers do.
  verify("nemesis --seed 1", nemesis),
  verify("nemesis --seed 2 --engine etcd --seconds 120", nemesis),
  verify(`nemesis --seed 1 --engine lmdb --state disk --only ${diskEvents},cut-power,change-version`, nemesis),
  verify(`nemesis --seed 1 --engine etcd --state mixed --only ${diskEvents},kill-in-fetch,lose-store`, nemesis),
  verify("nemesis --seed 1 --planted", ["runtime/storage/engine", "verify/nemesis"]),
  { name: "npx --yes knip@6.63.0", inputs: "everything", needs: [benchPackages, sitePackages] },
  { name: "npx tsc -p bench", inputs: "everything", needs: [benchPackages] },
  { name: "npx tsc -p site", inputs: ["site"], needs: [sitePackages] },
  {
    name: "npx tsx site/build.ts --base /hawser/",
    inputs: ["site", "docs", "decisions", "schema/wire-protocol.md", "api", "README.md"],
    needs: [sitePackages],
  },
];

/** The commands, and the tests among these files. */
export function allChecks(files: readonly string[]): readonly Check[] {
  return [...gateCommands, ...fullCommands, ...files.filter(isTestFile).map(testCheck)];
}

export function isTestFile(name: string): boolean {
  return /^(test|verify)\/.*\.test\.ts$/.test(name);
}

export function isInFullRun(check: Check): boolean {
  return fullCommands.includes(check) || /\.(slow|isolated)\.test\.ts$/.test(check.name);
}

function testCheck(file: string): Check {
  const matches = Object.keys(testInputs).filter((start) => file.startsWith(start));
  const declared = testInputs[matches.sort().at(-1) ?? ""] ?? "everything";
  const folder = file.split("/").slice(0, 2).join("/");
  return {
    name: file,
    inputs: declared === "everything" ? declared : [file, folder, ...declared],
    needs: file.startsWith("test/bench.") ? [benchPackages] : [],
  };
}

function verify(args: string, inputs: Inputs): Check {
  return { name: `npm run verify -- ${args}`, inputs };
}
