import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { CallTypes } from "../../emit/java/calls/call-types.ts";
import { withImports } from "../../emit/java/emit-java.ts";
import { JavaTypes } from "../../emit/java/java-types.ts";
import { runtimeSource } from "../../emit/runtime-source.ts";
import { shapesOf } from "../../plan/shapes.ts";
import type { CallsDriver, DrivenCalls } from "../calls-driver.ts";
import { QUICK_START } from "./java-driver.ts";
import { emitSteering, steeringClass } from "./java-steering.ts";

export const javaCallsDriver: CallsDriver = {
  write(folder, calls) {
    const adapter = adapterSources(calls);
    mkdirSync(join(folder, "steering"), { recursive: true });
    for (const [name, text] of adapter) writeFileSync(join(folder, "steering", `${name}.java`), text);
    const sources = [calls.path, "steering"].flatMap((path) =>
      readdirSync(join(folder, path)).map((name) => `${path}/${name}`),
    );
    // The sources of a large schema do not fit on a command line.
    const list = sources.filter((name) => name.endsWith(".java")).map((name) => JSON.stringify(name));
    writeFileSync(join(folder, "calls-sources.txt"), list.join("\n"));
    // Joining strings by method handles would add to the start of each conversation.
    const options = [...QUICK_START.map((flag) => `-J${flag}`), "-XDstringConcat=inline"];
    return [["javac", ...options, "-cp", classPathOf(folder), "-d", "classes", "@calls-sources.txt"]];
  },

  command: (folder, calls) => [
    "java",
    ...QUICK_START,
    "-cp",
    classPathOf(folder),
    `${packageOf(calls)}.${steeringClass}`,
  ],
};

/** The sources of the adapter, by the names of their classes. */
export function adapterSources(
  calls: Pick<DrivenCalls, "families" | "hasZeromq" | "model" | "path">,
): ReadonlyMap<string, string> {
  const { model, families, hasZeromq } = calls;
  const all = new CallTypes(model, new JavaTypes(shapesOf(model.all)), families);
  const sources = new Map([
    [steeringClass, withImports(packageOf(calls), emitSteering(all, hasZeromq).toString(), [])],
    ["Json", `package steering;\n\n${runtimeSource("../drivers/java/Json.java")}`],
  ]);
  for (const name of [...ADAPTER_CLASSES, ...(hasZeromq ? ["SteeredSockets"] : [])]) {
    const source = runtimeSource(`../drivers/java/calls/${name}.java`)
      .replaceAll(/\bCall[A-Z]\w+/g, (type) => all.names.runtime(type))
      .replaceAll(/^import runtime\./gm, `import ${packageOf(calls)}.`);
    sources.set(name, source);
  }
  return sources;
}

function packageOf({ path }: Pick<DrivenCalls, "path">): string {
  return path.split("/").slice(1).join(".");
}

/** JeroMQ comes from `CLASSPATH`, which the option `-cp` would hide. */
function classPathOf(folder: string): string {
  return [join(folder, "classes"), process.env["CLASSPATH"]].filter(Boolean).join(delimiter);
}

const ADAPTER_CLASSES = [
  "PemFiles",
  "SteerCalls",
  "SteeredClient",
  "SteeredCommands",
  "SteeredFamily",
  "SteeredServer",
];
