import { expect, test } from "vitest";
import { runHawser } from "../../support/run-hawser.ts";
import { isMissing, languages, schemaPath } from "./languages.ts";

/** None of these depends on a time limit, so a busy machine cannot fail them. */
const chosen = ["*/call/copy", "*/call/size", "*/reordered-answers", "*/cancel/get", "*/bad-frame", "*/older-*"];

test.for(languages)("%s passes the usual conversations", { timeout: 300_000 }, async (language, { skip }) => {
  if (isMissing[language]) skip(`there is no ${language}`);
  const args = ["--schema", schemaPath("mixed.yaml"), "--language", language, "--calls", "tcp", "--timeout", "60"];
  const { printed } = await runHawser(["conform", ...args, ...chosen.flatMap((pattern) => ["--only", pattern])]);
  expect(printed).toMatch(/^skipped \d+: not selected by --only\nmixed: 11 passed, 0 failed/);
});
