/** A quiet call has no time limit, but must not hang a connection that has stopped reading. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import type { CommandOutput } from "../../../cli/command.ts";
import type { Message } from "../../../cli/conform/calls/family-messages.ts";
import { longest, Material } from "../../../cli/conform/calls/material.ts";
import { idAt, inCall, type SampleFlow } from "../../../cli/conform/calls/sample-flow.ts";
import { ServerStage } from "../../../cli/conform/calls/server-stage.ts";
import { Steered } from "../../../cli/conform/calls/steered.ts";
import { buildCalls } from "../../../cli/conform/generated-codec.ts";
import { FamilyCodecs } from "../../../cli/frames/family-codecs.ts";
import { loadSchemaFile } from "../../../cli/schema/schema-file.ts";
import { plain } from "../../../codegen/paint.ts";
import { type FamilyCalls, planCalls } from "../../../codegen/plan/plan-calls.ts";
import { newDirectory } from "../../support/directories.ts";
import { type CallLanguage, isMissing, languages, schemaPath } from "./languages.ts";

const output: CommandOutput = { print: console.log, printError: console.error, paint: plain, paintError: plain };
const WAIT_SECONDS = 120;

async function stageOf(language: CallLanguage, cleanup: DisposableStack) {
  const folder = newDirectory();
  const schema = join(folder, "mixed.yaml");
  const text = readFileSync(schemaPath("mixed.yaml"), "utf8");
  writeFileSync(schema, text.replace("put: { ask: Put,", "put: { quiet: true, ask: Put,"));
  const codecs = await FamilyCodecs.load((await loadSchemaFile(schema, output))!, schema);
  const target = { schema, language, generated: undefined, javaPackage: undefined };
  const start = await buildCalls(codecs.model, target, { link: "tcp", timeoutSeconds: WAIT_SECONDS }, folder, output);
  const server = new Steered(await start!(), WAIT_SECONDS * 1000);
  cleanup.defer(() => server.kill());
  const material = new Material(codecs, planCalls(codecs.model)[0] as FamilyCalls, "tcp");
  const flowNamed = (name: string) => material.flows.find(({ plan }) => plan.name === name) as SampleFlow;
  return { stage: new ServerStage(server, material, WAIT_SECONDS * 1000, cleanup), material, flowNamed };
}

// The servers wait for a minute, so they do that together.
describe.concurrent.for(languages)("%s", { timeout: 400_000 }, (language) => {
  test.skipIf(isMissing[language])("a connection ends if it cannot read a quiet call's cancel", async () => {
    using cleanup = new DisposableStack();
    const { stage, material, flowNamed } = await stageOf(language, cleanup);
    await stage.serve({ inFlightMax: 1 });
    const watch = await stage.call(flowNamed("watch"));
    // Each waiting message counts at least 128 bytes, so these exceed 16 MiB.
    const frames = Array(140_000).fill(stage.client.frameOf(material.oneWay as Message));
    for (let at = 0; at < frames.length; at += 20_000) await stage.client.sendFrames(...frames.slice(at, at + 20_000));
    await stage.server.expect({ event: "error", code: "ERR_PEER_OVERFLOW" });
    await stage.expectAborted(watch);
    await stage.client.expectEnd();
  });

  test.skipIf(isMissing[language])("a quiet upload has a time limit while its requests pause the input", async () => {
    using cleanup = new DisposableStack();
    const { stage, material, flowNamed } = await stageOf(language, cleanup);
    await stage.serve({ handlerTimeoutMs: 500 });
    const put = flowNamed("put");
    const call = await stage.call(put);
    const chunk = longest(material.requests, put.more);
    await stage.client.send(...Array.from({ length: 9_000 }, (_, index) => inCall(put, chunk, idAt(put, 0), index)));
    await stage.expectFailure(call);
    await stage.server.expect({ event: "error", code: "ERR_PEER_HANDLER" });
  });
});

test.skipIf(isMissing.python)(
  "Python does not time a handler that waits for its peer",
  { timeout: 120_000 },
  async () => {
    using cleanup = new DisposableStack();
    const { stage, material, flowNamed } = await stageOf("python", cleanup);
    await stage.serve({ handlerTimeoutMs: 1_000 });
    const copy = flowNamed("copy");
    const { call, id } = await stage.call(copy);
    stage.client.stream.pause();
    const hex = material.answers.hex(longest(material.answers, copy.partial));
    stage.server.tell({ action: "answer", call, hex, count: 100_000_000 });
    await stage.server.countAtRest(call);
    const chunk = longest(material.requests, copy.more);
    await stage.client.send(...Array.from({ length: 9_000 }, (_, index) => inCall(copy, chunk, id, index)));
    // Nothing shows that a time limit has not begun, so the test outlasts it.
    await delay(3_000);
    expect(stage.server.history.filter(({ event }) => event === "error")).toEqual([]);
  },
);
