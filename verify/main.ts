/** `npm run verify` starts one of the runs, or one of the programs that they are made of. See verify/README.md. */
const programs: Readonly<Record<string, () => Promise<unknown>>> = {
  changed: () => import("./runs/changed.ts"),
  conformance: () => import("./conformance/main.ts"),
  coverage: () => import("./coverage/main.ts"),
  full: () => import("./runs/full.ts"),
  fuzz: () => import("./fuzz/main.ts"),
  "fuzz-c": () => import("./conformance/codecs/c/fuzz.ts"),
  gate: () => import("./runs/gate.ts"),
  nemesis: () => import("./nemesis/main.ts"),
  "newer-etcd": () => import("./newer-etcd/main.ts"),
  night: () => import("./runs/night.ts"),
  protocol: () => import("../scripts/check-protocol.ts"),
  recovery: () => import("./recovery/main.ts"),
  releases: () => import("./releases/main.ts"),
  schemas: () => import("./conformance/random-schemas/main.ts"),
  search: () => import("./runs/search.ts"),
  simulate: () => import("./simulator/simulate.ts"),
  "simulate-etcd": () => import("./etcd-simulation/simulate.ts"),
  "simulate-mutations": () => import("./simulator/find-mutations.ts"),
  tests: () => import("./runs/tests.ts"),
  times: () => import("./runs/times.ts"),
};

const usage = `npm run verify                          the full run: all that the gate leaves out, with fixed seeds
npm run verify -- night                 the full run, in which the longest checks take turns
npm run verify -- changed               the checks that have not passed with their present inputs
npm run verify -- times                 the slowest checks
npm run verify -- gate                  what every change must pass, with fixed seeds
npm run verify -- search --minutes N    a search for bugs, with new seeds
npm run verify -- NAME [--help] …       one of: ${Object.keys(programs).join(", ")}`;

const [name = "full"] = process.argv.splice(2, 1);
const program = Object.hasOwn(programs, name) ? programs[name] : undefined;
if (program !== undefined) await program();
else {
  console.error(usage);
  process.exitCode = name === "--help" ? 0 : 2;
}
