/** `npm run verify` starts one of the runs, or one of the programs that they are made of. See verify/README.md. */
import { run } from "./runs/run.ts";

const programs: Readonly<Record<string, () => Promise<unknown>>> = {
  conformance: () => import("./conformance/main.ts"),
  coverage: () => import("./coverage/main.ts"),
  full: () => run("full"),
  fuzz: () => import("./fuzz/main.ts"),
  "fuzz-c": () => import("./conformance/codecs/c/fuzz.ts"),
  gate: () => run("gate"),
  nemesis: () => import("./nemesis/main.ts"),
  "newer-etcd": () => import("./newer-etcd/main.ts"),
  planted: () => run("planted"),
  protocol: () => import("../scripts/check-protocol.ts"),
  recovery: () => import("./recovery/main.ts"),
  releases: () => import("./releases/main.ts"),
  schemas: () => import("./conformance/random-schemas/main.ts"),
  search: () => import("./runs/search.ts"),
  simulate: () => import("./simulator/simulate.ts"),
  "simulate-etcd": () => import("./etcd-simulation/simulate.ts"),
  "simulate-mutations": () => import("./simulator/find-mutations.ts"),
  tests: () => import("./runs/tests.ts"),
  weekly: () => run("weekly"),
};

const usage = `npm run verify                          the full run: the slow tests, with fixed seeds
npm run verify -- gate                  what every change must pass
npm run verify -- weekly                package managers, emulators, other compilers and the site
npm run verify -- planted               whether the oracles find planted bugs
npm run verify -- search --minutes N    a search for bugs, with new seeds
npm run verify -- NAME [--help] …       one of: ${Object.keys(programs).join(", ")}`;

const [name = "full"] = process.argv.splice(2, 1);
const program = Object.hasOwn(programs, name) ? programs[name] : undefined;
if (program !== undefined) await program();
else {
  console.error(usage);
  process.exitCode = name === "--help" ? 0 : 2;
}
