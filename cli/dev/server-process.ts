/**
 * The process in which `hawser dev` runs a program. It loads hawser before it is needed, then takes a program, and holds it in
 * `runService` until the former server has stopped.
 */
import type { ChildProcess } from "node:child_process";
import { subscribe } from "node:diagnostics_channel";
import { on } from "node:events";
import { resolve } from "node:path";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import { development } from "../../runtime/run/development.ts";
import { CLUSTER_SETTINGS } from "../../runtime/run/membership.ts";
import type { ProgramOptions } from "../../runtime/run/options.ts";
import type { SettingName } from "../../runtime/run/setting-table.ts";
import type { Settings } from "../../runtime/run/settings.ts";
import { loadLmdb } from "../../runtime/storage/engine/lmdb/lmdb-files.ts";
import type { CarryTarget } from "./carry-snapshot.ts";
import { devFolder } from "./dev-folder.ts";
import { keepStore, lastChangeInStore, prepareStore, undoCarry } from "./dev-store.ts";
import { loaderOf, watchParent } from "./load-program.ts";
import type { LoadRequest, ServerNotice, ServerRequest } from "./server-messages.ts";

// The build would drop an import declaration that binds no name.
await import("../../runtime/index.ts");

const orders = on(process, "message");
const tell = (news: ServerNotice): unknown => process.connected && process.send?.(news, undefined, {}, () => {});
let stage: "waiting" | "serving" | "stopping" = "waiting";
let changes: readonly string[] = [];

watchParent();
process.on("disconnect", stop).on("message", (order: ServerRequest) => order.type === "stop" && stop());
setInterval(() => tell({ type: "alive" }), 1_000).unref();
endChildrenAtExit();
// A missing package is reported by the start of the server.
await loadLmdb(devFolder.data).catch(() => {});
await run(await nextRequest("load"));

async function run(order: LoadRequest): Promise<void> {
  const { program, args } = order;
  development.current = {
    onlyReplays: order.onlyReplays,
    prepare: (options, settings) => prepare(order, options, settings),
    serves({ server, httpAddress, adminAddress }) {
      stage = "serving";
      for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => (stage = "stopping"));
      tell({ type: "serving", address: server.address, httpAddress, adminAddress, previous: keepStore(changes) });
    },
  };
  process.argv = [process.execPath, resolve(program.entry), ...args];
  process.setSourceMapsEnabled(true);
  // Without this a program that never calls runService would wait for ever.
  process.channel?.unref();
  await loaderOf(program)(program.entry).catch((error: unknown) => {
    // The stack of a missing handler shows only hawser's own code.
    if (!(error instanceof InvalidArgumentError)) throw error;
    process.stderr.write(`${error.message}\n`, () => process.exit(2));
  });
}

async function prepare(order: LoadRequest, program: ProgramOptions, settings: Settings): Promise<ProgramOptions> {
  process.channel?.ref();
  const { engine, ...options } = program;
  const ignored = useDevStore(settings, order.token);
  tell({ type: "loaded", ignored: engine === undefined ? ignored : [...ignored, "the option engine"] });
  const { stateMachine, onReport } = options;
  const service = "definition" in stateMachine ? (stateMachine as unknown as CarryTarget) : undefined;
  for (;;) {
    const start = await nextRequest("start");
    if (start.purpose !== "serve") {
      await useNoAddress(settings, start.purpose === "replayButLast");
      // A replay runs the code of an earlier save, which must not take jobs or requests.
      return { ...options, jobs: undefined, routes: undefined };
    }
    const preparation = await prepareStore(order.program, service, start.acceptsLoss);
    tell(preparation);
    if (preparation.type === "needsReplay") continue;
    if (preparation.type !== "ready")
      return new Promise(() => process.send?.({ type: "alive" }, () => process.exit(2)));
    changes = [...preparation.changes, ...preparation.misfits];
    if (order.inspect) (await import("node:inspector")).open();
    return {
      ...options,
      // This store can belong to no other project.
      otherServiceNames: [...(options.otherServiceNames ?? []), preparation.formerName ?? []].flat(),
      onReport(event) {
        // The log leaves out messages and stacks, because they can show the data of users.
        if (event.type === "stateMachineError") console.error(event.error);
        return onReport?.(event);
      },
    };
  }
}

/** Returns the names of the settings that would have led to other data. */
function useDevStore(settings: Settings, token: string): readonly string[] {
  const others: readonly SettingName[] = ["mustExist", "backupTo", "backupKeepDays", "etcd", ...CLUSTER_SETTINGS];
  const ignored = others.filter((name) => settings.text(name) !== undefined).concat(settings.has("data") ? "data" : []);
  if ((settings.text("operatorToken") ?? token) !== token) ignored.push("operatorToken");
  const names = ignored.map((name) => settings.nameOf(name));
  settings.override({
    ...Object.fromEntries(others.map((name) => [name, undefined])),
    data: devFolder.data,
    operatorToken: token,
    shutdownDelayMs: "0",
    // A save must not wait long for a job. The new code repeats the attempt.
    ...(!settings.has("shutdownDrainMs") && { shutdownDrainMs: "1000" }),
    ...(!settings.has("logLevel") && { logLevel: "warn" }),
  });
  return names;
}

/** A server that only replays its log takes no calls, and needs no free port. */
async function useNoAddress(settings: Settings, refusesLast: boolean): Promise<void> {
  undoCarry();
  const refused = refusesLast ? await lastChangeInStore() : undefined;
  if (refused !== undefined) tell({ type: "refusesEntry", index: refused });
  const scheme = settings.text("httpCert") === undefined ? "http" : "https";
  settings.override({
    address: "tcp://127.0.0.1:0",
    httpAddress: settings.isOff("httpAddress") ? "off" : `${scheme}://127.0.0.1:0`,
    httpPort: undefined,
    adminAddress: "off",
    refuseEntries: refused?.toString(),
  });
}

async function nextRequest<Type extends ServerRequest["type"]>(
  type: Type,
): Promise<ServerRequest & { readonly type: Type }> {
  for (;;) {
    const [order] = (await orders.next()).value as [ServerRequest];
    if (order.type === type) return order as ServerRequest & { readonly type: Type };
  }
}

/** Otherwise each restart would leave the processes that the program has spawned. */
function endChildrenAtExit(): void {
  const children = new Set<ChildProcess>();
  subscribe("child_process", (message) => {
    const child = (message as { readonly process: ChildProcess }).process;
    children.add(child.once("close", () => children.delete(child)));
  });
  process.on("exit", () => {
    for (const child of children) if (child.pid !== undefined) child.kill();
  });
}

/**
 * Windows has no signal for a clean shutdown, so this calls the handlers itself. A second call would abort the
 * shutdown.
 */
function stop(): void {
  if (stage === "waiting") process.exit(0);
  if (stage === "serving") process.emit("SIGTERM", "SIGTERM");
}
