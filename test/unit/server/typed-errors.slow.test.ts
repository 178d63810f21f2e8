import { join } from "node:path";
import { Project } from "ts-morph";
import { expect, test } from "vitest";

/** Checks the compiler's message if a codec does not fit its state machine. */
const root = join(import.meta.dirname, "../../..");

test("a codec that lacks snapshot is told so, before anything else is", () => {
  const project = new Project({ tsConfigFilePath: join(root, "tsconfig.json"), skipAddingFilesFromTsConfig: true });
  const program = `
    import { type PayloadCodec, typed } from "hawser/server";
    declare const total: PayloadCodec<{ readonly total: number }>;
    const machine = {
      apply: (command: Uint8Array) => command,
      query: (query: Uint8Array) => query,
      snapshot: () => [{ total: 1 }],
      restore: async () => {},
    };
    typed({ query: undefined }, machine);
    typed({ snapshot: total }, machine);`;
  const file = project.createSourceFile(join(root, "program.ts"), program);
  const [complaint, ...more] = file.getPreEmitDiagnostics();
  expect(more).toEqual([]);
  expect(complaint?.getLineNumber()).toBe(10);
  const message = complaint?.getMessageText();
  const lines =
    typeof message === "string" ? [message] : [message?.getMessageText(), message?.getNext()?.[0]?.getMessageText()];
  expect(lines.join("\n")).toContain("Property 'snapshot' is missing in type");
});
