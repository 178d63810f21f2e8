/** `npm run bench -- codec` compares hawser's generated codec with other libraries. See bench/README.md. */
import { checkLibrary } from "./codec/check.ts";
import { compileSchemas } from "./codec/compiled.ts";
import { worksOf } from "./codec/library-work.ts";
import { type LibraryName, libraries, libraryNames } from "./codec/load-library.ts";
import { cases } from "./codec/messages.ts";
import { protocols } from "./codec/protocols/all.ts";
import { checkProtocol } from "./codec/protocols/check.ts";
import type { Protocol } from "./codec/protocols/contest.ts";
import { strictnessOf } from "./codec/strictness.ts";
import { type Plan, takeTurns } from "./codec/turns.ts";
import { chosen, readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { LibraryMeasurements, MessageMeasurements } from "./show/codec.ts";

const rivals = [...libraryNames.filter((name) => !name.startsWith("hawser")), ...protocols.map((each) => each.package)];
const { quick, only } = readOptions({ only: `some of ${rivals.join(",")} beside hawser` });
const plan: Plan = quick ? { rounds: 1, warmUpMs: 30, roundMs: 10 } : { rounds: 3, warmUpMs: 80, roundMs: 40 };
const wanted = chosen(only, rivals);

const compared = await measureLibraries(
  libraryNames.filter((name) => name.startsWith("hawser") || wanted.includes(name)),
);
const messages: MessageMeasurements[] = [];
for (const protocol of protocols) {
  if (wanted.includes(protocol.package)) messages.push(...(await measureProtocol(protocol)));
}
report("codec", { libraries: compared, protocols: messages });

async function measureLibraries(names: readonly LibraryName[]): Promise<readonly LibraryMeasurements[]> {
  await compileSchemas(names);
  for (const name of names) await checkLibrary(name);
  progress(`${names.length} libraries bring back every message`);
  const script = new URL("./codec/library.child.ts", import.meta.url);
  const sides = names.map((name) => [name]);
  const times = await takeTurns(script, sides, cases.length, plan);
  return Promise.all(
    names.map(async (name, side) => {
      const library = await libraries[name]();
      const measurements = worksOf(library).map(({ bytes, messages }, index) => {
        const { encodeNs = Number.NaN, decodeNs = Number.NaN } = times[side]?.[index] ?? {};
        return { name: cases[index]!.name, bytes: Math.round(bytes / messages), encodeNs, decodeNs };
      });
      return {
        library: name,
        ownsResult: library.ownsResult,
        strictness: await strictnessOf(name),
        cases: measurements,
      };
    }),
  );
}

/** hawser's codec for an existing protocol, beside the package that programs use for it. */
async function measureProtocol(protocol: Protocol): Promise<readonly MessageMeasurements[]> {
  checkProtocol(protocol);
  progress(`${protocol.name}: hawser and ${protocol.package}`);
  const script = new URL("./codec/protocols/protocol.child.ts", import.meta.url);
  const sides = ["hawser", "rival"].map((side) => [protocol.name, side]);
  const [hawser, rival] = await takeTurns(script, sides, protocol.contests.length, plan);
  return protocol.contests.map(({ name }, index) => ({
    protocol: protocol.name,
    package: protocol.package,
    message: name,
    hawser: hawser?.[index] ?? {},
    rival: rival?.[index] ?? {},
  }));
}
