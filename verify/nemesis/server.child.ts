/** One server of the nemesis, with its settings as its argument. It is started like a user's, by `run`. */

import type { Server } from "hawser/server";
import { limits } from "hawser/server";
import type { ServiceDefinition } from "hawser/service";
import { withBatchedMigrations } from "../shared/batched-migrations.ts";
import { hasConversion } from "./code-under-test.ts";
import { appOptions } from "./features/app.ts";
import { PLANNED_FAULT } from "./features/faulty-handlers.ts";
import { features } from "./features/index.ts";
import { decodeNoticeMessage, noticeMessageCodec } from "./generated/notices/codec.ts";
import type { Handlers } from "./generated/world/server.ts";
import { memoryUse } from "./memory-use.ts";
import { convertRegisters } from "./register-rows.ts";
import type { ServerMessage, ServerOrder, ServerSettings } from "./server.ts";

const { release, variables, snapshotEntries }: ServerSettings = JSON.parse(process.argv[2] ?? "");
Object.assign(process.env, variables);
// New leaders often reuse the archive's snapshot, and some events need several.
Object.assign(limits, { archiveChainMs: 15_000 });
// The state is small. With these limits it is still read from the files, and a member that is behind still has to fetch it.
if (variables["STATE_STORAGE"] === "disk")
  Object.assign(limits, { stateHeapBytes: 2 ** 18, stateCheckPauseMs: 1_000, etcdLagQuotaFraction: 2 ** -12 });

let clockOffsetMs = 0;
const trueNow = Date.now;
Date.now = () => trueNow() + clockOffsetMs;

function tell(message: ServerMessage): void {
  if (process.connected) process.send?.(message, () => {});
}

process.on("message", (order: ServerOrder) => {
  if (order.type === "setClock") clockOffsetMs = order.offsetMs;
  else tell({ type: "memory", ...memoryUse() });
});

const sections: Record<string, object> = {};
for (const [name, part] of features.flatMap(({ handlers }) => Object.entries(handlers))) {
  if (part === undefined || (name === "migrations" && release === "old")) continue;
  sections[name] = typeof part === "function" ? part : { ...sections[name], ...part };
}

/** Runs the generated code of a release. */
export async function serve(
  { run, service }: typeof import("./generated/world/server.ts"),
  { codecs }: ServiceDefinition,
): Promise<void> {
  // The short form cannot declare server requests, so their codec comes from a second schema.
  Object.assign(codecs, {
    serverRequest: { encode: noticeMessageCodec(1).encode, decode: decodeNoticeMessage },
  });
  if (release === "new" && hasConversion()) sections["conversions"] = convertRegisters();
  // `service` refuses the start if a handler is missing.
  const machine = service(sections as unknown as Handlers, { upgrade: "manual" });
  let server: Server | undefined;
  // The nemesis begins each change itself, so that calls and faults meet it. Only a migration in batches can stall.
  const stalls = () => Array.from(server?.inspect()?.rows("switches") ?? []).some(({ n }) => n !== 0);
  const running = await run(withBatchedMigrations(machine, stalls), {
    ...appOptions,
    snapshotEntries,
    args: [],
    onReport(report) {
      if (report.type === "diverged") tell({ type: "trouble", text: JSON.stringify(report) });
      if (report.type !== "stateMachineError" || String(report.error).includes("on purpose")) return;
      if (PLANNED_FAULT.test(String(report.error))) return;
      tell({ type: "trouble", text: `a handler has thrown ${report.error}` });
    },
  });
  server = running.server;
  tell({ type: "serving" });
}
