import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Command,
  CommandError,
  type CommandOutput,
  type ExitCode,
  type ParsedOptions,
  parseOptions,
  usageError,
} from "../command.ts";
import type { FamilyCodecs } from "../frames/family-codecs.ts";
import { requireJavaPackage } from "../generate/generate.ts";
import { onInterrupt } from "../on-interrupt.ts";
import { loadSchemaFile } from "../schema/schema-file.ts";
import type { Adapter, LinkName } from "./calls/adapter.ts";
import type { GeneratedTarget } from "./generated-codec.ts";
import { languageNames } from "./languages.ts";
import { defaultTimeoutSeconds, timeoutSecondsMax } from "./limits.ts";
import type { ConformanceOptions } from "./run-conformance.ts";

export const conformCommand: Command = {
  name: "conform",
  summary: "test a codec, or a client and a server, in any language against a schema",
  usage: `Asks a codec to decode and encode the schema's test vectors, and prints each difference. With --language it generates,
builds and tests hawser's code. For any other codec it starts PROGRAM, an adapter that answers each line of JSON on its
standard input with one on its standard output:

  {"id","action":"decode","family","version","hex"}      ->  {"id","message"}
  {"id","action":"encode","family","version","message"}  ->  {"id","hex"}

It can also answer {"id","error":"why"} or {"id","skip":"why"}. docs/protocols/conformance.md has an example.

With --calls it tests a client and a server in conversations that it makes from the schema's flows, such as late answers
and a close in mid-stream. docs/reference/calls.md#adapters-for-conversations describes the adapter for those.

Usage:
  hawser conform OPTIONS --language NAME
  hawser conform OPTIONS -- PROGRAM [ARGUMENT...]

Options:
  --schema FILE            the schema of the protocol (required)
  --language NAME          ${languageNames.join(", ")}
  --calls LINK             test the calls over tcp or zeromq, in place of the codec
  --generated DIR          test the code that hawser generate has written to DIR, in place of new code
  --java-package NAME      the package that hawser generate was given
  --only PATTERN           run only these tests, such as 'v2/*' or '*/client.*'; can be repeated
  --known-failures FILE    tests that are expected to fail or be skipped, with one id or pattern in each line
  --update                 create or update that file, so that it lists the tests that do not pass now
  --exact-errors           a decoder's error must also have hawser's code, path and offset, as with --language
  --timeout SECONDS        how long to wait for each answer (default: ${defaultTimeoutSeconds})

Exits with 1 if a test that is not listed fails or is skipped, the list is out of date, or no test passes. Exits with 2
if the code cannot be built, or the adapter cannot be used.

Examples:
  hawser conform --schema sensor.yaml --language go
  hawser conform --schema stock.yaml --language python --calls tcp
  hawser conform --schema sensor.yaml -- python3 adapter.py`,

  async run(args, output) {
    const separator = args.includes("--") ? args.indexOf("--") : args.length;
    const command = args.slice(separator + 1);
    const { values, positionals } = parseOptions("conform", args.slice(0, separator), conformOptions);
    const { schema } = values;
    if (schema === undefined || positionals.length > 0 || (values.language === undefined) === !command[0])
      throw usageError(
        "conform",
        "conform needs --schema FILE, and either --language NAME or -- and the command that starts an adapter",
      );
    const target = targetOf(schema, values);
    const [options, link] = [optionsOf(values), linkOf(values)];
    const document = await loadSchemaFile(schema, output);
    if (document === undefined) return 1;
    const { FamilyCodecs } = await import("../frames/family-codecs.ts");
    const codecs = await FamilyCodecs.load(document, schema);
    if (target !== undefined) return testGenerated(codecs, target, link, options, output);
    if (link !== undefined) {
      const { startAdapter } = await import("./calls/adapter.ts");
      const [program = "", ...rest] = command;
      const start = () => startAdapter({ program, args: rest, timeoutSeconds: options.timeoutSeconds }, output);
      return testCalls(codecs, link, start, options, output);
    }
    const { runConformance } = await import("./run-conformance.ts");
    const { testCases } = await import("./test-cases.ts");
    return runConformance(codecs, testCases(codecs, values["exact-errors"] ?? false), command, options, output);
  },
};

async function testGenerated(
  codecs: FamilyCodecs,
  target: GeneratedTarget,
  link: LinkName | undefined,
  options: ConformanceOptions,
  output: CommandOutput,
): Promise<ExitCode> {
  const { buildCalls, buildCodec } = await import("./generated-codec.ts");
  const { generatedTests } = await import("./generated-tests.ts");
  const { runConformance } = await import("./run-conformance.ts");
  // Generated code imports custom functions by a relative path, which must not lead through a link.
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "hawser-conform-")));
  const removeFolder = () => rmSync(folder, { recursive: true, force: true });
  using _ = onInterrupt(removeFolder);
  let exitCode: ExitCode | undefined;
  try {
    if (link !== undefined) {
      const start = await buildCalls(codecs.model, target, { link, ...options }, folder, output);
      exitCode = start === undefined ? 1 : await testCalls(codecs, link, start, options, output);
      return exitCode;
    }
    const built = await buildCodec(codecs.model, target, folder, output);
    if (built === undefined) return 1;
    const tests = generatedTests(codecs, built.check, output.printError);
    exitCode = await runConformance(codecs, tests, built.command ?? [], options, output);
    return exitCode;
  } finally {
    removeFolder();
    // The program around the code is made from the schema, so it misreads the types of another state.
    if (exitCode !== 0 && target.generated !== undefined)
      output.printError(
        `${target.generated} must come from this state of the schema; if not, run hawser generate again`,
      );
  }
}

async function testCalls(
  codecs: FamilyCodecs,
  link: LinkName,
  start: () => Promise<Adapter>,
  options: ConformanceOptions,
  output: CommandOutput,
): Promise<ExitCode> {
  const { planCalls } = await import("../../codegen/plan/plan-calls.ts");
  const { conversationTests } = await import("./calls/conversation-tests.ts");
  const { runConformance } = await import("./run-conformance.ts");
  const families = planCalls(codecs.model);
  if (typeof families === "string") throw new CommandError(families);
  const tests = conversationTests(codecs, families, { link, start, timeoutMs: options.timeoutSeconds * 1000 });
  return runConformance(codecs, tests, [], options, output);
}

type Values = ParsedOptions<typeof conformOptions>["values"];

function targetOf(schema: string, values: Values): GeneratedTarget | undefined {
  const { language: [name, other] = [], generated, "java-package": javaPackage } = values;
  const language = languageNames.find((one) => one === name);
  if (other !== undefined || (name !== undefined && language === undefined))
    throw usageError("conform", `--language takes one of ${languageNames.join(", ")}, not ${values.language}`);
  if (javaPackage !== undefined && language !== "java")
    throw usageError("conform", "--java-package needs --language java");
  if (javaPackage !== undefined) requireJavaPackage(javaPackage);
  if (language !== undefined) return { schema, language, generated, javaPackage };
  if (generated !== undefined) throw usageError("conform", "--generated needs --language NAME");
  return undefined;
}

function linkOf({ calls, "exact-errors": exactErrors }: Values): LinkName | undefined {
  if (calls !== undefined && exactErrors) throw usageError("conform", "--exact-errors is for codecs, not for --calls");
  if (calls === undefined || calls === "tcp" || calls === "zeromq") return calls;
  throw usageError("conform", `--calls takes tcp or zeromq, not ${calls}`);
}

function optionsOf(values: Values): ConformanceOptions {
  const { only = [], update = false, "known-failures": knownFailuresPath } = values;
  if (update && knownFailuresPath === undefined) throw usageError("conform", "--update needs --known-failures FILE");
  const timeoutSeconds = Number(values.timeout ?? defaultTimeoutSeconds);
  if (!(timeoutSeconds > 0 && timeoutSeconds <= timeoutSecondsMax))
    throw usageError(
      "conform",
      `--timeout is ${values.timeout}, expected seconds above 0 and up to ${timeoutSecondsMax}`,
    );
  return { only, update, knownFailuresPath, timeoutSeconds };
}

const conformOptions = {
  schema: { type: "string" },
  language: { type: "string", multiple: true },
  calls: { type: "string" },
  generated: { type: "string" },
  "java-package": { type: "string" },
  only: { type: "string", multiple: true },
  "known-failures": { type: "string" },
  update: { type: "boolean" },
  "exact-errors": { type: "boolean" },
  timeout: { type: "string" },
} as const;
