/** Plants bugs in the runtime of each language. The conversations must find them. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { newDirectory } from "../../support/directories.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { root, runProgram } from "../../support/run-program.ts";
import { type CallLanguage, isMissing, languages, schemaPath } from "./languages.ts";

type Edit = readonly [right: string, wrong: string];

/** By the conversation that finds them. */
const bugs: Readonly<Record<string, Readonly<Record<CallLanguage, Edit>>>> = {
  // An id is given out although a call has it.
  "client/request/wrapping-ids": {
    typescript: ["if (ids.get(candidate) !== void 0) continue;", ""],
    python: ["while (id := flow.ids.at(position)) in held:", "while (id := flow.ids.at(position)) in ():"],
    go: ["n.calls[callKey{match, id}] == nil {", "true {"],
    java: ["if (!holders.containsKey(id)) {", "if (id != null) {"],
  },
  // A call that may have had an effect is said to have had none.
  "client/request/close-in-mid-stream": {
    typescript: ['? "not-applied" : "unknown"', '? "not-applied" : "not-applied"'],
    python: ['CallError(code, "unknown",', 'CallError(code, "not-applied",'],
    go: ["&CallError{f.code, CallUnknown,", "&CallError{f.code, CallNotApplied,"],
    java: ["wasSent ? Outcome.UNKNOWN : Outcome.NOT_APPLIED", "Outcome.NOT_APPLIED"],
  },
  // The refusal of an earlier call's cancel is taken for that of the present call.
  "client/request/refused-cancel": {
    typescript: ["this.#isFull || this.#keys.has(keyOf(id))", "false"],
    python: ["call.id in self._follow_up_ids", "False"],
    go: ["n.followUpIDs[call.id] ||", ""],
    java: ["followUpIds.contains(id)", "false"],
  },
  // The server answers in its own version.
  "server/request/older-client": {
    typescript: ["withId(counted, flow, request.id), request.version)", "withId(counted, flow, request.id), 2)"],
    python: [
      "encode(answer, request.version)))\n        request.answer_count",
      "encode(answer, 2)))\n        request.answer_count",
    ],
    go: ["callAssigned{r.version, r.id,", "callAssigned{2, r.id,"],
    java: ["flow.withId(counted, id), version())", "flow.withId(counted, id), 2)"],
  },
  // The handler of an upload outlives its client.
  "server/request/close-in-mid-upload": {
    typescript: ["({ upload }) => upload?.isComplete === false, now)", "() => false, now)"],
    python: ["request.upload is not None and not request.upload.is_complete)", "False)"],
    go: ["return r.upload != nil && !r.upload.isComplete && !r.isOver", "return false"],
    java: ["upload.\n      endCalls(request -> request.expectsMore);", "upload."],
  },
};

describe.for(languages)("%s", (language) => {
  test.skipIf(isMissing[language]).for(Object.entries(bugs))("%s", { timeout: 300_000 }, async ([id, edits]) => {
    const schema = schemaPath("mixed.yaml");
    const args = ["conform", "--schema", schema, "--language", language, "--calls", "tcp"];
    // The second conversation shows that the code still works otherwise.
    const only = ["--only", id, "--only", "*/call/size"];
    const printed =
      language === "typescript" ? withEditedRuntime(edits.typescript, [...args, ...only]) : await withEditedPackage();
    expect(printed).toContain(`FAIL ${id}: `);
    expect(printed).toContain("mixed: 2 passed, 1 failed");

    async function withEditedPackage(): Promise<string> {
      const out = newDirectory();
      await runHawser(["generate", schema, "--out", out, "--emit", `${language},calls`]);
      const [right, wrong] = edits[language];
      const paths = readdirSync(join(out, "mixed")).map((name) => join(out, "mixed", name));
      const found = paths.filter((path) => readFileSync(path, "utf8").includes(right));
      expect(found).toHaveLength(1);
      for (const path of found) writeFileSync(path, readFileSync(path, "utf8").replace(right, wrong));
      return (await runHawser([...args, ...only, "--generated", out])).stdout;
    }
  });
});

/** TypeScript's runtime is a part of hawser, so another process loads it with the edit. */
function withEditedRuntime([right, wrong]: Edit, args: readonly string[]): string {
  const program = join(newDirectory(), "planted.mjs");
  writeFileSync(
    program,
    `import { registerHooks } from "node:module";
registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    if (!url.includes("/runtime/calls/")) return loaded;
    return { ...loaded, source: String(loaded.source).replace(...${JSON.stringify([right, wrong])}) };
  },
});
await import(${JSON.stringify(join(root, "cli/main.ts"))});
`,
  );
  return runProgram(program, args, root).stdout;
}
