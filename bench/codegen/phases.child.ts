/** Does the work of `hawser generate` step by step, and prints the processor time of each step. */
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { pathToFileURL } from "node:url";

export interface Phase {
  readonly name: string;
  readonly cpuMs: number;
}

const [, , modules = "", schema = "", out = ""] = process.argv;
const phases: Phase[] = [];
let before = process.cpuUsage();

const text = readFileSync(schema, "utf8");
const { DiagnosticSink } = await load("schema/diagnostics.js");
const { readSchemaSource } = await load("schema/schema-source.js");
endOf("import of yaml");
const { checkShape } = await load("schema/shape.js");
endOf("import of ajv");
const { checkRules } = await load("schema/rules/check-rules.js");
endOf("import of the rules");
const sink = Reflect.construct(DiagnosticSink!, [text, schema]);
const source = readSchemaSource!(text, sink);
endOf("YAML");
const shape = checkShape!(source, sink) as { readonly document: unknown };
endOf("shape");
checkRules!(shape, source, sink);
endOf("rules");
const { emitMessages } = await load("emit/typescript/emit-messages.js");
const { emitCodec } = await load("emit/typescript/emit-codec.js");
const { lowerSchema } = await load("model/lower.js");
endOf("import of ts-morph and the emitters");
const model = lowerSchema!(shape.document);
const options = { wireImport: "hawser/wire", importExtension: ".js", sourceName: basename(schema) };
const messages = { name: "messages.ts", text: emitMessages!(model, options) };
endOf("emit messages.ts");
const codec = { name: "codec.ts", text: emitCodec!(model, options) };
endOf("emit codec.ts");
const { writeOutput } = await load("output.js");
await writeOutput!(out, [messages, codec]);
endOf("write");
console.log(JSON.stringify(phases));

/** Loads a module of the installed package that the command uses. It is not an entry point and has no types here. */
async function load(module: string): Promise<Readonly<Record<string, (...args: readonly unknown[]) => unknown>>> {
  return import(pathToFileURL(join(modules, module)).href);
}

function endOf(name: string): void {
  const { user, system } = process.cpuUsage(before);
  phases.push({ name, cpuMs: (user + system) / 1_000 });
  before = process.cpuUsage();
}
