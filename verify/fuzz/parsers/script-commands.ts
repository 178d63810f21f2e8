import assert from "node:assert/strict";
import type * as commands from "../../../cli/dev/script-commands.ts";
import type { Parser } from "../parser-targets.ts";

const scripts: Parser<typeof commands> = {
  name: "package.scripts",
  module: "cli/dev/script-commands.ts",
  seeds: ["hawser check a.yaml && npx hawser generate 'a b.yaml' --out=\"src/g\"; echo $A", "hawser generate $A"],
  dictionary: ["hawser generate ", "&&", '"', "'", "$"],
  run({ generateArguments }, input) {
    const script = Buffer.from(input).toString();
    const unquoted = (text: string) => text.replace(/["']/g, "");
    for (const word of generateArguments(script)?.flat() ?? []) assert.ok(unquoted(script).includes(unquoted(word)));
  },
  isRefusal: () => false,
};

export const parsers: readonly Parser[] = [scripts];
