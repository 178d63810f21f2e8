import { readdir } from "node:fs/promises";
import { basename, join, resolve } from "node:path";
import { reasonOf } from "../../codegen/output.ts";
import { type Command, CommandError, listItems, parseOptions, usageError } from "../command.ts";
import { NewFiles } from "./new-files.ts";
import { otherLanguages } from "./other-languages.ts";
import { pack, packageRoot } from "./own-package.ts";
import { type Project, projectFiles } from "./project-files.ts";

export const initCommand: Command = {
  name: "init",
  summary: "create a small service or protocol of your own, ready to run",
  usage: `Creates a small service that runs at once, in TypeScript: a schema with tables, its handlers, a server with its data on
disk and an HTTP API, a client, a worker, tests, a unit for systemd and a Dockerfile. DIR is a new directory or an
empty one. Its last part becomes the name of the package.

Usage:
  hawser init DIR [--protocol | --react] [--with NAME[,NAME]]

  --protocol  create a protocol alone, without a service: a schema, its generated code and a test
  --react     add a page in React, with a login for development, a form and a live list
  --with      add any of these:
    go, python  a service gets a client and a worker that call its HTTP API, and a protocol gets its generated
                package and a test. They need no other package
    cluster     the packages for several servers on etcd, and their manifest for Kubernetes
    keys        a client that connects over TCP with a key, and the package for its encryption

The project contains hawser: this copy is packed into DIR/vendor, so the project can be installed on any machine.

Exit codes: 0 written; 2 DIR is not empty, or cannot be written.

Example:
  hawser init warehouse && cd warehouse && npm install && npm run dev
  hawser init warehouse --react
  hawser init warehouse --with python,go
  hawser init sensors --protocol && cd sensors && npm install && npm test`,

  async run(args, output) {
    const options = {
      with: { type: "string", multiple: true },
      protocol: { type: "boolean" },
      react: { type: "boolean" },
    } as const;
    const { positionals, values } = parseOptions("init", args, options);
    const [directory, ...more] = positionals;
    if (!directory) throw usageError("init", "init needs a directory");
    if (more.length > 0) throw new CommandError(`init takes one directory, got ${positionals.join(" ")}`);
    const kind = values.protocol ? "protocol" : "service";
    const added = parseWith(listItems(values.with) ?? [], kind);
    const languages = added.flatMap((name) => otherLanguages.filter((language) => language === name));
    const parts = [...(values.react ? (["react"] as const) : []), ...PARTS.filter((name) => added.includes(name))];
    if (values.protocol && values.react)
      throw new CommandError("a page needs a service: leave out --protocol or --react");
    await requireEmpty(directory);
    const choice = { kind, languages, parts } as const;
    const archive = await writeProject(directory, choice, output.print);
    output.print((kind === "protocol" ? protocolReport : serviceReport)(directory, archive, choice));
    return 0;
  },
};

type Choice = Pick<Project, "kind" | "languages" | "parts">;

const PARTS = ["cluster", "keys"] as const;

function parseWith(names: readonly string[], kind: Choice["kind"]): readonly string[] {
  const known: readonly string[] = kind === "protocol" ? otherLanguages : [...otherLanguages, ...PARTS];
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return names;
  throw new CommandError(`--with has "${unknown}", but a ${kind} can have only: ${known.join(", ")}`);
}

async function requireEmpty(directory: string): Promise<void> {
  let names: readonly string[] = [];
  try {
    names = await readdir(directory);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return;
    throw new CommandError(`cannot write ${directory}: ${reasonOf(error)}`, { cause: error });
  }
  // A directory that holds only a new Git repository counts as empty.
  const [first] = names.filter((name) => name !== ".git");
  if (first === undefined) return;
  throw new CommandError(`${directory} is not empty, it has ${first}: name a new directory, or an empty one`);
}

/** Writes all files of the project or none. Returns the path of the packed hawser within the project. */
async function writeProject(directory: string, choice: Choice, tell: (line: string) => void): Promise<string> {
  const root = packageRoot();
  const files = new NewFiles();
  try {
    await files.directory(directory);
    const hawser = await pack(root, tell);
    const archive = `vendor/${hawser.name}`;
    await files.file(join(directory, archive), hawser.content);
    const project = { ...choice, directoryName: basename(resolve(directory)), hawser: `file:${archive}` };
    for (const { path, content } of await projectFiles(root, project)) await files.file(join(directory, path), content);
    return archive;
  } catch (error) {
    await files.takeBack();
    throw error;
  }
}

function serviceReport(directory: string, archive: string, { languages, parts }: Choice): string {
  return `${directory} has a server, a client and a test, and this copy of hawser in ${archive}.

Install it and start the server:
  ${installAnd(directory, "npm run dev")}

${parts.includes("react") ? "Open http://localhost:5173 and log in with any name.\n\n" : ""}In a second terminal, there:
  npm run client -- apples 5${languages.map((language) => `\n  npm run client:${language} -- apples 5`).join("")}
  npm test

README.md says how to make it your own.`;
}

function protocolReport(directory: string, archive: string, { languages }: Choice): string {
  return `${directory} has a schema, its generated code and a test, and this copy of hawser in ${archive}.

Install it and run the tests:
  ${installAnd(directory, "npm test")}${languages.map((language) => `\n  npm run test:${language}`).join("")}

README.md says how to make it your own.`;
}

function installAnd(directory: string, command: string): string {
  const change = resolve(directory) === process.cwd() ? [] : [`cd ${forShell(directory)}`];
  // The PowerShell that comes with Windows has no `&&`.
  return [...change, "npm install", command].join(isWindows ? "\n  " : " && ");
}

/** Quotes a path for a shell. */
function forShell(path: string): string {
  if (isWindows) return /^[\w.:\\/-]+$/.test(path) ? path : `"${path}"`;
  return /^[\w./+-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}

const isWindows = process.platform === "win32";
