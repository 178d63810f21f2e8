/** One server of the nemesis: `server.child.ts SETTINGS`. It is started like a user's, by `runService`. */

import { runService, service } from "hawser";
import type { Handlers } from "hawser/service";
import { isStrict } from "./code-under-test.ts";
import { PLANNED_FAULT } from "./features/faulty-handlers.ts";
import { features } from "./features/index.ts";
import type { Types } from "./generated/new/service.ts";
import { memoryUse } from "./memory-use.ts";
import type { ServerMessage, ServerOrder, ServerSettings } from "./server.ts";

const { release, variables, snapshotEntries }: ServerSettings = JSON.parse(process.argv[2] ?? "");
Object.assign(process.env, variables);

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
const { definition }: typeof import("./generated/new/service.ts") = await import(`./generated/${release}/service.ts`);
const { api }: typeof import("./generated/new/http.ts") = await import(`./generated/${release}/http.ts`);

await runService({
  // `service` refuses the start if a handler is missing.
  stateMachine: service(
    { ...definition, ...(isStrict() && { strictSince: 1 }) },
    sections as unknown as Handlers<Types>,
    { oldestVersion: 1 },
  ),
  api,
  webSocket: true,
  snapshotEntries,
  args: [],
  onReport(report) {
    if (report.type === "diverged") tell({ type: "trouble", text: JSON.stringify(report) });
    if (report.type !== "stateMachineError" || String(report.error).includes("on purpose")) return;
    if (PLANNED_FAULT.test(String(report.error))) return;
    tell({ type: "trouble", text: `a handler has thrown ${report.error}` });
  },
});
tell({ type: "serving" });
