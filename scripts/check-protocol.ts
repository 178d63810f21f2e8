import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { CommandError, type ExitCode, runCommand } from "../cli/command.ts";
import { processOutput } from "../cli/process-output.ts";
import { checkSchema } from "../cli/schema/check.ts";
import { lockPathOf, parseLock } from "../codegen/evolution/lock.ts";
import { projectTasks } from "./tasks.ts";

const usage = `Checks every schema of this repository, that each of its frozen versions is what its lock says, and that the
formats which are in use are those that were released.

Usage:
  npm run verify -- protocol
  npm run verify -- protocol --against git:REF    compare with the schemas as they are at a commit as well`;

/**
 * The released formats that peers speak and stores hold, each with a digest of its bytes. A lock file can be
 * regenerated, so it alone does not prove that a format is unchanged.
 */
const releasedFormats: readonly ReleasedFormat[] = [
  {
    schema: "schema/messages.yaml",
    protocol: "zraft",
    wires: {
      1: "sha256:3a58aa5c603906d4b355ab89b0af17bdf23468da854a7187bc64fc94aab0740e",
      2: "sha256:ad7dc1e491f14147362959a54a1d7fae2901f9d45c45c6432c42ac38e37fbaf7",
      3: "sha256:7d1a3f8acef17bff9a8b4fd44789a39a6d48e9641ace85154cc9a657b4d5356d",
      4: "sha256:e08211ae4b7db50d8c86ed2e70896828568b1901b2d22a695961a6fb2dc5c568",
      5: "sha256:65a8841fece32d30fba4ab6ef5f6fbb832a3c2237544217658a63805505b7f77",
      6: "sha256:5cc742d18f6d1d528e3721120e69024a66311a0c680f4bc564f1d8eec687fea4",
      7: "sha256:6e28cebc591ee7ef4c3c8063faa187a9dfa073544de8ed4040d21fce9c51c939",
    },
  },
  {
    schema: "schema/log.yaml",
    protocol: "hawserlog",
    wires: {
      1: "sha256:41a6bfbb7760d5eab40feacc02f67c0257a97bf4b3572ab6d683bba9bab79830",
      2: "sha256:732550702f9a7c0328e69e2d2e71bfff01b0f36c7fca3339c0738b4840a06d1e",
      3: "sha256:3cc6b515e04e511c9c8676f63dd40ad2e01e3111995467d8cda8aaf6a40854e8",
      4: "sha256:55a96caa7f853800ed8c1ac907e480d89bbd38f6632982ad1a87a1d640963b4b",
      5: "sha256:96854bd78cd66578f1a9c41961ade0a4825df0e0bc21ee5eb20318d63b5c0401",
      6: "sha256:df938ea62c88c76963266eeb8205ca54d3b594ee2e8ca734fb7318c9d975729c",
    },
  },
  {
    schema: "schema/client-session.yaml",
    protocol: "hawserclient",
    wires: {
      1: "sha256:24016e1f07c677636c9510b195ed939f3b9aeaed6fa3b7640df2d537f3890762",
      2: "sha256:b563133fdf6389b66ee954f838bc26b1ec0cbb6ac8289c11aae0160bce12992f",
    },
  },
  {
    schema: "schema/write-ahead.yaml",
    protocol: "hawserahead",
    wires: {
      1: "sha256:f8d3d3d177415ede9c4f295baea3b4a9069f8f863b5fe972ef57e34f5943adf8",
    },
  },
  {
    schema: "schema/member-snapshots.yaml",
    protocol: "hawsercopies",
    wires: {
      1: "sha256:80916e0f3a792e7b9f1a96204e3455c68526d0ef26048c89edeb601429ebada9",
    },
  },
  {
    schema: "schema/backup.yaml",
    protocol: "hawserbackup",
    wires: {
      1: "sha256:16da0167ef62d8c277cd7bf67557c10da32cfbe550dac8ba967bd613e7ef7d10",
    },
  },
  {
    schema: "schema/tables.yaml",
    protocol: "hawsertables",
    wires: {
      1: "sha256:f9789cf4b5195fa68e546eb4b7c0fe1e1752e7de41c2d3acbfbcb4b604085be9",
      2: "sha256:9a38af81c798ac6aac252831d66da7129bf85a2dd5cd79f614d314d133f0f8cc",
      3: "sha256:2c41d17fc782f776f5b49ef86cf74f7a4be5b2034498ee9c48eeb66e9d36d466",
      4: "sha256:fea3f4a04fc20795710c07b8e9c6db15e8870ea02774eb2ed2a9214cf7fa8cb2",
      5: "sha256:4fe29558a5ca76389637f840170f5b7f49c86ae942b6bcd34411092f5d5be26b",
    },
  },
  {
    schema: "schema/archive.yaml",
    protocol: "hawserarchive",
    wires: {
      1: "sha256:0c7589a21772df7781fe6d27f9d4d0f4de35f159e60ab036b91089579b8de12c",
    },
  },
  {
    schema: "schema/work-extension.yaml",
    protocol: "hawserextension",
    wires: {
      1: "sha256:14482d6e851b0d75d418c1823d4548480b40182ff545ce079e913b283e53519b",
    },
  },
  {
    schema: "schema/page-cursor.yaml",
    protocol: "hawsercursor",
    wires: {
      1: "sha256:6f0bcf3060d9be090555704875f54de03ef91289ae6dc5b9ecaf4d0d1704a777",
      2: "sha256:4bd5184b73de170a0a6695ab8e8412970b6a4c42cb2ebb48852cc5621ec9fbf9",
    },
  },
  {
    schema: "schema/state.yaml",
    protocol: "hawserstate",
    wires: {
      1: "sha256:9e8abf97220c1447d85582293cbf4cbd2bf7d7ee304abdd30889ac7280b63b50",
      2: "sha256:76d39006f31845c092fea29b1d793b8f0f4a40362caaee182152ec91416b3656",
    },
  },
  {
    schema: "schema/app-link.yaml",
    protocol: "hawserapp",
    wires: {
      1: "sha256:d6c2cde56b352f77e24c65f99fdc2ac6dafb7a72b2c5e557b7926edef68dda84",
      2: "sha256:1274563bc18bac3fd1b23e5347e0166b72e8d8ebc8b51952a6c24eccb7148a0d",
    },
  },
  {
    schema: "schema/chain-origin.yaml",
    protocol: "hawserorigin",
    wires: {
      1: "sha256:327776434bfe3a68278c6a4d20379f0ab74a6d065d123746b58fa287b0c59633",
    },
  },
  {
    schema: "schema/removed-values.yaml",
    protocol: "removedvalues",
    wires: {
      1: "sha256:48f3661730728c50eb27d3654d4e7bd9c8ccaa0f2dc3ae9c1d2b751e8996909f",
    },
  },
  {
    schema: "schema/archive-owner.yaml",
    protocol: "hawserowner",
    wires: {
      1: "sha256:bbe03ad7d47333e1759f4ffe995e0dc84f968a91cfb3e13ebfa9e6f43b654fb1",
    },
  },
  {
    schema: "schema/suspect-call.yaml",
    protocol: "hawsersuspect",
    wires: {
      1: "sha256:9560dc08156e821b0957b98615a28722661073559d3d3191f8671314ab1b551c",
    },
  },
  {
    schema: "schema/kept-state.yaml",
    protocol: "hawserkept",
    wires: {
      1: "sha256:f44dfd010b57f5bb6cce283d9697633fe9a4d76c1d527e210920dad42f6085b7",
    },
  },
  {
    schema: "schema/last-answered.yaml",
    protocol: "hawseranswered",
    wires: {
      1: "sha256:4a95d14ed0a46e7a831270eb3b0124469c88322239c06af742c5c2b1b1f28caf",
    },
  },
];

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
process.exitCode = await runCommand("check:protocol", () => run(process.argv.slice(2)), processOutput);

async function run(args: readonly string[]): Promise<ExitCode> {
  if (args.includes("--help") || args.includes("-h")) {
    processOutput.print(usage);
    return 0;
  }
  const older = parseOlder(args);
  for (const schema of new Set(projectTasks.map((task) => task.schema))) {
    const permissions = { rules: [], source: false, because: undefined };
    // The warnings of later schemas would bury the error.
    if ((await checkSchema({ schema, older, permissions }, processOutput)) !== 0) return 1;
  }
  const problems = releasedFormats.flatMap(problemsOf);
  for (const problem of problems) processOutput.printError(problem);
  return problems.length > 0 ? 1 : 0;
}

function parseOlder(args: readonly string[]): readonly string[] {
  const [option, ref, ...more] = args;
  if (option === undefined) return [];
  if (option === "--against" && ref?.startsWith("git:") && more.length === 0) return [ref];
  throw new CommandError(`expected nothing, --against git:REF or --help, got ${args.join(" ")}`);
}

interface ReleasedFormat {
  readonly schema: string;
  readonly protocol: string;
  /** The digest of each released version. */
  readonly wires: Readonly<Record<number, string>>;
}

/** The schema was already checked against its lock, so the version in the lock is the version in the schema. */
function problemsOf({ schema, protocol, wires }: ReleasedFormat): readonly string[] {
  const path = lockPathOf(schema);
  if (!existsSync(path)) return [`${path} is missing, and its versions are in use: put it back`];
  const { versions } = parseLock(readFileSync(path, "utf8"), protocol);
  const advice = "put it back, and add a new version for the changes (docs/reference/compatibility.md)";
  return Object.entries(wires)
    .filter(([version, wire]) => versions[version]?.wire !== wire)
    .map(([version]) => `${path} has other bytes than were released, and version ${version} is in use: ${advice}`);
}
