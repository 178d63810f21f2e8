/** `npm run bench -- codec` compares hawser's generated codec with other libraries. See bench/README.md. */
import { parseArgs } from "node:util";
import type { CaseFigures, LibraryFigures } from "./charts/recorded.ts";
import { checkLibrary } from "./codec/check.ts";
import { compileSchemas } from "./codec/compiled.ts";
import { type LibraryName, libraries, libraryNames } from "./codec/library.ts";
import { measureLibrary } from "./codec/process.ts";
import { protocols } from "./codec/protocols/all.ts";
import { checkProtocol } from "./codec/protocols/check.ts";
import { type MessageFigures, measureProtocol } from "./codec/protocols/measure-protocols.ts";
import { printProtocols, protocolTable } from "./codec/protocols/table.ts";
import { strictnessOf } from "./codec/strictness.ts";
import { caseTables, printCases } from "./codec/tables.ts";
import { recordFigures } from "./figures.ts";
import { median } from "./measure.ts";
import { writeTable } from "./readme.ts";

const full = { rounds: 5, warmUpMs: 80, roundMs: 80 };
const quick: typeof full = { rounds: 1, warmUpMs: 30, roundMs: 20 };

const help = `npm run bench -- codec [--quick] [--only LIBRARY[,LIBRARY]]

--quick   one short round, to see that it works
--only    some libraries beside hawser instead of all:
${libraryNames.map((name) => `            ${name.padEnd(18)}${libraries[name].about}`).join("\n")}
${protocols.map(({ name, package: rival }) => `            ${rival.padEnd(18)}messages of ${name}`).join("\n")}

Tables go to standard output. A run of everything also writes bench/figures.json and the tables in bench/README.md.`;

await main();

async function main(): Promise<void> {
  const options = { quick: { type: "boolean" }, only: { type: "string" }, help: { type: "boolean" } } as const;
  const { values } = parseArgs({ options });
  if (values.help) {
    console.log(help);
    return;
  }
  const plan = values.quick ? quick : full;
  const only = values.only?.split(",");
  for (const name of only ?? []) requireKnown(name);
  const isWanted = (name: string): boolean => only === undefined || only.includes(name);
  const figures = libraryNames.some(isWanted) ? await measureLibraries(isWanted, plan) : [];
  const protocolFigures = await measureProtocols(isWanted, plan);
  if (values.quick || only !== undefined) return;
  recordFigures("codec", { libraries: figures });
  writeTable("bench/README.md", "bench:codec-cases", caseTables(figures));
  writeTable("bench/README.md", "bench:codec-protocols", protocolTable(protocolFigures));
}

async function measureLibraries(
  isWanted: (name: string) => boolean,
  plan: typeof full,
): Promise<readonly LibraryFigures[]> {
  const names = libraryNames.filter((name) => name === "hawser" || name === "hawser-into" || isWanted(name));
  await compileSchemas(names);
  for (const name of names) await checkLibrary(name);
  console.error(`${names.length} libraries bring back every message`);
  const figures = await measure(names, plan);
  printCases(figures);
  return figures;
}

/** hawser's codecs for existing protocols, beside the packages that programs use for them. */
async function measureProtocols(
  isWanted: (name: string) => boolean,
  plan: typeof full,
): Promise<readonly MessageFigures[]> {
  const wanted = protocols.filter((protocol) => isWanted(protocol.package));
  for (const protocol of wanted) checkProtocol(protocol);
  const figures: MessageFigures[] = [];
  for (const protocol of wanted) {
    console.error(`${protocol.name}: hawser and ${protocol.package}`);
    figures.push(...(await measureProtocol(protocol, plan)));
  }
  if (figures.length > 0) printProtocols(figures);
  return figures;
}

/** The libraries take turns, so that a slow minute of the machine affects all of them. */
async function measure(names: readonly LibraryName[], plan: typeof full): Promise<readonly LibraryFigures[]> {
  const rounds = new Map<LibraryName, (readonly CaseFigures[])[]>(names.map((name) => [name, []]));
  for (let round = 1; round <= plan.rounds; round++) {
    for (const name of names) {
      console.error(`${(performance.now() / 1_000).toFixed(0)} s: round ${round} of ${plan.rounds}, ${name}`);
      rounds.get(name)?.push(await measureLibrary(name, plan));
    }
  }
  return Promise.all(
    names.map(async (library) => {
      const { ownsResult } = await libraries[library].load();
      const strictness = await strictnessOf(library);
      return { library, ownsResult, strictness, cases: medians(rounds.get(library) ?? []) };
    }),
  );
}

function medians(rounds: readonly (readonly CaseFigures[])[]): readonly CaseFigures[] {
  return (rounds[0] ?? []).map(({ name, bytes }, index) => {
    const middle = (part: "encodeNs" | "decodeNs" | "roundTripNs"): number => {
      const values = rounds.map((round) => round[index]?.[part] ?? Number.NaN);
      return Number(median(values).toFixed(1));
    };
    return {
      name,
      bytes,
      encodeNs: middle("encodeNs"),
      decodeNs: middle("decodeNs"),
      roundTripNs: middle("roundTripNs"),
    };
  });
}

function requireKnown(name: string): void {
  const known = [...libraryNames, ...protocols.map((protocol) => protocol.package)];
  if (!known.includes(name)) throw new Error(`"${name}" is no library: use some of ${known.join(", ")}`);
}
