import { type Command, parseOptions, usageError } from "../command.ts";
import { loadSchemaFile } from "../schema/schema-file.ts";
import { defaultTimeoutSeconds, timeoutSecondsMax } from "./limits.ts";

export const conformCommand: Command = {
  name: "conform",
  summary: "test a codec in any language against a schema's vectors",
  usage: `Starts PROGRAM, an adapter around your codec, asks it to decode and encode the schema's test vectors, and prints each
difference. The adapter answers each line of JSON on its standard input with one on its standard output:

  {"id","action":"decode","family","version","hex"}      ->  {"id","message"}
  {"id","action":"encode","family","version","message"}  ->  {"id","hex"}

It can also answer {"id","error":"why"} or {"id","skip":"why"}. docs/protocols/conformance.md has an example.

Usage:
  hawser conform OPTIONS -- PROGRAM [ARGUMENT...]

Options:
  --schema FILE            the schema of the protocol (required)
  --only PATTERN           run only these tests, such as 'v2/*' or '*/client.*'; can be repeated
  --known-failures FILE    tests that are expected to fail or be skipped, with one id or pattern in each line
  --update                 create or update that file, so that it lists the tests that do not pass now
  --exact-errors           an error must also have hawser's code, path and offset
  --timeout SECONDS        how long to wait for each answer (default: ${defaultTimeoutSeconds})

Exits with 1 if a test that is not listed fails or is skipped, the list is out of date, or no test passes. Exits with 2
if the adapter cannot be used.

Example:
  hawser conform --schema sensor.yaml -- python3 adapter.py`,

  async run(args, output) {
    const separator = args.includes("--") ? args.indexOf("--") : args.length;
    const [program, ...programArgs] = args.slice(separator + 1);
    const { values, positionals } = parseOptions("conform", args.slice(0, separator), {
      schema: { type: "string" },
      only: { type: "string", multiple: true },
      "known-failures": { type: "string" },
      update: { type: "boolean" },
      "exact-errors": { type: "boolean" },
      timeout: { type: "string" },
    });
    if (values.schema === undefined || !program || positionals.length > 0)
      throw usageError("conform", "conform needs --schema FILE, then -- and the command that starts the adapter");
    if (values.update && values["known-failures"] === undefined)
      throw usageError("conform", "--update needs --known-failures FILE");
    const timeoutSeconds = Number(values.timeout ?? defaultTimeoutSeconds);
    if (!(timeoutSeconds > 0 && timeoutSeconds <= timeoutSecondsMax))
      throw usageError(
        "conform",
        `--timeout is ${values.timeout}, expected seconds above 0 and up to ${timeoutSecondsMax}`,
      );

    const document = await loadSchemaFile(values.schema, output);
    if (document === undefined) return 1;
    const { FamilyCodecs } = await import("../frames/family-codecs.ts");
    const { runConformance } = await import("./run-conformance.ts");
    const options = {
      adapter: { program, args: programArgs, timeoutSeconds },
      only: values.only ?? [],
      knownFailuresPath: values["known-failures"],
      update: values.update ?? false,
      exactErrors: values["exact-errors"] ?? false,
    };
    return runConformance(await FamilyCodecs.load(document, values.schema), options, output);
  },
};
