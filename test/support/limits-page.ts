import { readFileSync } from "node:fs";
import { join } from "node:path";
import { limits } from "hawser/server";
import { Project, type PropertyDeclaration } from "ts-morph";

const root = join(import.meta.dirname, "../..");

/** docs/reference/limits.md as it must be: its own text, and then tables of the comments and values in every `limits.ts`. */
export function limitsPage(): { readonly path: string; readonly text: string } {
  const path = join(root, "docs/reference/limits.md");
  const [introduction] = readFileSync(path, "utf8").split(MARK);
  const tables = Object.entries(PARTS).map(([part, folders]) => {
    const rows = folders
      .flatMap(limitsIn)
      .map(({ name, meaning }) => `| \`${name}\` | ${valueText(name)} | ${meaning} |\n`);
    return `\n### ${part}\n\n| Limit | Value | Meaning |\n| --- | ---: | --- |\n${rows.join("")}`;
  });
  return { path, text: `${introduction}${MARK}\n${tables.join("")}` };
}

/** The limits that neither the page nor the public types have. */
export function internalLimits(): readonly string[] {
  const properties = Object.values(PARTS).flat().flatMap(propertiesIn);
  return properties.filter(isInternal).map((property) => property.getName());
}

function limitsIn(folder: string): readonly { readonly name: string; readonly meaning: string }[] {
  return propertiesIn(folder)
    .filter((property) => !isInternal(property))
    .map((property, index, all) => {
      // A limit without a comment shares that of the limit before it.
      const comment = property.getJsDocs()[0]?.getDescription() ?? `See \`${all[index - 1]?.getName()}\`.`;
      return { name: property.getName(), meaning: summaryOf(comment).replaceAll("|", "\\|") };
    });
}

function propertiesIn(folder: string): readonly PropertyDeclaration[] {
  const project = new Project({ skipLoadingLibFiles: true });
  const classes = project.addSourceFileAtPath(join(root, "runtime", folder, "limits.ts")).getClasses();
  return classes.flatMap((declaration) => declaration.getProperties());
}

function isInternal(property: PropertyDeclaration): boolean {
  return property.getJsDocs().some((comment) => comment.getText().includes("@internal"));
}

/** The first sentence of a comment, and those that say what happens beyond the limit. The reasons for the value stay in the code. */
function summaryOf(comment: string): string {
  const sentences = comment
    .trim()
    .replace(/\s+/g, " ")
    .split(/(?<=\.) /);
  return sentences.filter((sentence, index) => index === 0 || /^(Beyond|Further) /.test(sentence)).join(" ");
}

/** The value in the largest unit in which it is whole. */
function valueText(name: string): string {
  const value: number = Reflect.get(limits, name);
  const units = /Bytes/.test(name) ? BYTE_UNITS : /Ms$/.test(name) ? TIME_UNITS : [];
  const [unit = "", size = 1] = units.find(([, size]) => value >= size && value % size === 0) ?? [];
  return `${(value / size).toLocaleString("en-US")} ${unit}`.trim();
}

const MARK = "<!-- The rest of this page is written by `npm run docs`. -->";

/** The heading of each table, and the folders of `runtime` that have its limits. */
const PARTS: Readonly<Record<string, readonly string[]>> = {
  "Both sides": ["protocol/shared"],
  Client: ["protocol/client", "client"],
  "Replicated state": ["protocol/replicated"],
  Member: ["protocol/server", "protocol/member"],
  Server: ["server", "engine", "telemetry"],
  LMDB: ["engine/lmdb"],
  etcd: ["engine/etcd"],
  Transport: ["transport", "calls/core"],
  "Admin endpoint": ["admin"],
  "HTTP API, JWTs and certificates": ["http", "run"],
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
