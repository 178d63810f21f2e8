import { readFileSync } from "node:fs";
import { join } from "node:path";
import { limits } from "hawser/server";
import { Project } from "ts-morph";

const root = join(import.meta.dirname, "../..");

/** docs/reference/limits.md as it must be: its own text, and then a table of the comments and values in every `limits.ts`. */
export function limitsPage(): { readonly path: string; readonly text: string } {
  const path = join(root, "docs/reference/limits.md");
  const [introduction] = readFileSync(path, "utf8").split(MARK);
  const rows = Object.entries(PARTS).flatMap(([folder, part]) =>
    limitsIn(folder).map(({ name, meaning }) => `| \`${name}\` | ${valueText(name)} | ${part} | ${meaning} |\n`),
  );
  const head = "| Limit | Value | Part | Meaning |\n| --- | ---: | --- | --- |\n";
  return { path, text: `${introduction}${MARK}\n\n${head}${rows.join("")}` };
}

function limitsIn(folder: string): readonly { readonly name: string; readonly meaning: string }[] {
  const project = new Project({ skipLoadingLibFiles: true });
  const classes = project.addSourceFileAtPath(join(root, "runtime", folder, "limits.ts")).getClasses();
  return classes
    .flatMap((declaration) => declaration.getProperties())
    .map((property, index, all) => {
      // A limit without a comment shares that of the limit before it.
      const comment = property.getJsDocs()[0]?.getDescription() ?? `See \`${all[index - 1]?.getName()}\`.`;
      return { name: property.getName(), meaning: comment.trim().replace(/\s+/g, " ").replaceAll("|", "\\|") };
    });
}

/** The number that programs see, and the same in a larger unit if that is whole. */
function valueText(name: string): string {
  const value: number = Reflect.get(limits, name);
  const units = /Bytes/.test(name) ? BYTE_UNITS : /Ms$/.test(name) ? TIME_UNITS : [];
  const [unit, size] = units.find(([, size]) => value >= size && value % size === 0) ?? [];
  const number = value.toLocaleString("en-US");
  return size === undefined ? number : `${number} (${(value / size).toLocaleString("en-US")} ${unit})`;
}

const MARK = "<!-- The rest of this page is written by `npm run docs`. -->";

/** The folders of `runtime` that have limits, in the order of the table. */
const PARTS: Readonly<Record<string, string>> = {
  "protocol/shared": "both sides",
  "protocol/client": "client",
  client: "client",
  "protocol/replicated": "replicated state",
  "protocol/server": "member",
  "protocol/member": "member",
  server: "server",
  engine: "engines",
  "engine/lmdb": "LMDB",
  "engine/etcd": "etcd",
  transport: "transport",
  telemetry: "telemetry",
  admin: "admin endpoint",
  http: "HTTP API",
  run: "JWTs",
};

type Units = readonly (readonly [name: string, size: number])[];
const BYTE_UNITS: Units = [
  ["GiB", 2 ** 30],
  ["MiB", 2 ** 20],
  ["KiB", 2 ** 10],
];
const TIME_UNITS: Units = [
  ["h", 3_600_000],
  ["min", 60_000],
  ["s", 1_000],
];
