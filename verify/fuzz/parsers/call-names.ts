import { encodeLogMessage } from "../../../generated/log/codec.ts";
import type * as names from "../../../runtime/operations/watchdog/call-names.ts";
import type { Parser } from "../parser-targets.ts";

export const parsers: readonly Parser<typeof names>[] = [
  {
    name: "call-names",
    module: "runtime/operations/watchdog/call-names.ts",
    seeds: ["commands.Pay@12.34.56", "migrations.add%0020tax@1.9007199254740991.1"],
    dictionary: ["@", ".", "%d800", "%0041"],
    run({ parseCallName }, input) {
      const call = parseCallName(new TextDecoder().decode(input));
      // Whatever is accepted must fit into an entry.
      if (call !== undefined) encodeLogMessage({ type: "LogEntry", proposedAt: 1, records: [], skips: [call] }, 4);
    },
    isRefusal: () => false,
  },
];
