import type { GenerateTask } from "../cli/generate/generate.ts";

type Output = GenerateTask["emit"][number];

export interface ProjectTask extends Omit<GenerateTask, "check"> {
  /** Adds `versions.ts`, from which the runtime learns the versions of the schema. */
  readonly listsVersions?: boolean;
  /** Adds `flows.ts`, with the flows that a client begins. */
  readonly listsFlows?: boolean;
  /** Adds `web-codec.ts`, a small codec for web pages, with this version and all later ones. */
  readonly webCodecSince?: number;
  /** The outputs that a build of the package alone must generate. Tasks of examples, benchmarks and tests have none. */
  readonly packageEmit?: readonly Output[] | undefined;
}

const runtimeOptions: Readonly<
  Record<string, Pick<ProjectTask, "listsVersions" | "listsFlows" | "webCodecSince" | "packageEmit">>
> = {
  "generated/protocol": {
    listsVersions: true,
    listsFlows: true,
    // Pages reach no server of version 1.
    webCodecSince: 2,
    packageEmit: ["typescript", "dissector", "arbitraries", "manual"],
  },
  "generated/log": { listsVersions: true },
  "generated/client-session": { webCodecSince: 1 },
  "generated/work-extension": { webCodecSince: 1 },
};

/**
 * Every schema of the repository, with its outputs. Only formats that other programs read have more than a codec:
 * hawser's own protocol, and the example that a Python client talks to. Paths are relative to the root of the
 * repository.
 */
const schemas: readonly (readonly [schema: string, out: string, emit: readonly Output[]])[] = [
  [
    "schema/messages.yaml",
    "generated/protocol",
    ["typescript", "kaitai", "dissector", "vectors", "arbitraries", "manual"],
  ],
  ["schema/log.yaml", "generated/log", ["typescript"]],
  ["schema/write-ahead.yaml", "generated/write-ahead", ["typescript"]],
  ["schema/member-snapshots.yaml", "generated/member-snapshots", ["typescript"]],
  ["schema/backup.yaml", "generated/backup", ["typescript"]],
  ["schema/archive.yaml", "generated/archive", ["typescript"]],
  ["schema/archive-owner.yaml", "generated/archive-owner", ["typescript"]],
  ["schema/chain-origin.yaml", "generated/chain-origin", ["typescript"]],
  ["schema/state.yaml", "generated/state", ["typescript"]],
  ["schema/tables.yaml", "generated/tables", ["typescript"]],
  ["schema/client-session.yaml", "generated/client-session", ["typescript"]],
  ["schema/work-extension.yaml", "generated/work-extension", ["typescript"]],
  ["schema/app-link.yaml", "generated/app-link", ["typescript"]],
  ["schema/suspect-call.yaml", "generated/suspect-call", ["typescript"]],
  ["schema/last-answered.yaml", "generated/last-answered", ["typescript"]],
  ["schema/kept-state.yaml", "generated/kept-state", ["typescript"]],
  ["schema/page-cursor.yaml", "generated/page-cursor", ["typescript"]],
  ["schema/grpc-frame.yaml", "generated/grpc-frame", ["typescript"]],
  ["schema/removed-values.yaml", "generated/removed-values", ["typescript"]],
  ["schema/message-head.yaml", "generated/message-head", ["typescript"]],
  ["schema/capture-file.yaml", "generated/capture-file-little", ["typescript"]],
  ["schema/capture-file.yaml", "generated/capture-file-big", ["typescript"]],
  ["schema/packet-headers.yaml", "generated/packet-headers", ["typescript"]],
  ["schema/zmtp-greeting.yaml", "generated/zmtp-greeting", ["typescript"]],
  ["schema/zmtp-command.yaml", "generated/zmtp-command", ["typescript"]],
  ["schema/zmtp-curve.yaml", "generated/zmtp-curve", ["typescript"]],
  ["schema/zmtp-curve-box.yaml", "generated/zmtp-curve-box", ["typescript"]],
  ["examples/key-value/kv.yaml", "examples/key-value/generated", ["typescript", "kaitai", "vectors"]],
  ["schema/messages.yaml", "examples/python-client/generated", ["python", "calls", "zeromq"]],
  ["examples/key-value/kv.yaml", "examples/python-client/generated", ["python"]],
  ["schema/messages.yaml", "examples/go-client/generated", ["go", "calls", "zeromq"]],
  ["examples/key-value/kv.yaml", "examples/go-client/generated", ["go"]],
  ["examples/counter/counter.yaml", "examples/counter/generated", ["typescript"]],
  ["examples/device/logger.yaml", "examples/device/generated", ["typescript", "calls", "c"]],
  ["examples/export/orders.yaml", "examples/export/generated", ["typescript"]],
  ["examples/ping/ping.yaml", "examples/ping/generated", ["typescript", "python", "calls"]],
  ["examples/recipes/backfills/schema.yaml", "examples/recipes/backfills/generated", ["typescript"]],
  ["examples/recipes/deleting-tenants/schema.yaml", "examples/recipes/deleting-tenants/generated", ["typescript"]],
  ["examples/recipes/files/schema.yaml", "examples/recipes/files/generated", ["typescript"]],
  ["examples/recipes/invitations/schema.yaml", "examples/recipes/invitations/generated", ["typescript"]],
  ["examples/recipes/refunds/schema.yaml", "examples/recipes/refunds/generated", ["typescript"]],
  ["examples/recipes/search/schema.yaml", "examples/recipes/search/generated", ["typescript"]],
  ["examples/recipes/time-queries/schema.yaml", "examples/recipes/time-queries/generated", ["typescript"]],
  ["examples/recipes/totals/schema.yaml", "examples/recipes/totals/generated", ["typescript"]],
  ["examples/recipes/unique-addresses/schema.yaml", "examples/recipes/unique-addresses/generated", ["typescript"]],
  ["examples/recipes/uploads/schema.yaml", "examples/recipes/uploads/generated", ["typescript"]],
  ["examples/recipes/webhooks/schema.yaml", "examples/recipes/webhooks/generated", ["typescript"]],
  ["examples/seats/seats.yaml", "examples/seats/generated", ["typescript"]],
  ["examples/tickets/tickets.yaml", "examples/tickets/generated", ["typescript"]],
  ["examples/zeromq/stock.yaml", "examples/zeromq/generated", ["typescript", "calls"]],
  ["schema/protocols/postgresql.yaml", "examples/postgresql/generated", ["typescript"]],
  ["templates/protocol/typescript/schema.yaml", "templates/protocol/typescript/src/generated", ["typescript", "calls"]],
  ["templates/typescript/schema.yaml", "templates/typescript/src/generated", ["typescript", "react"]],
  ["bench/calls/echo.yaml", "bench/calls/generated", ["typescript", "calls"]],
  ["bench/codec/schemas/batch.yaml", "bench/codec/generated/batch", ["typescript"]],
  ["schema/protocols/coap.yaml", "bench/codec/generated/coap", ["typescript"]],
  ["schema/protocols/dns.yaml", "bench/codec/generated/dns", ["typescript"]],
  ["schema/protocols/mqtt.yaml", "bench/codec/generated/mqtt", ["typescript"]],
  ["schema/protocols/postgresql.yaml", "bench/codec/generated/postgresql", ["typescript"]],
  ["bench/codec/schemas/text-rows.yaml", "bench/codec/generated/text-rows", ["typescript"]],
  ["bench/stores/app/queue.yaml", "bench/stores/app/generated", ["typescript"]],
  ["bench/stores/hawser/bank.yaml", "bench/stores/hawser/generated", ["typescript"]],
  ["bench/stores/hawser/guarded/guarded.yaml", "bench/stores/hawser/guarded/generated", ["typescript"]],
  ["bench/stores/service/accounts.yaml", "bench/stores/service/generated", ["typescript"]],
  ["bench/ledger/ledger.yaml", "bench/ledger/generated", ["typescript"]],
  ["bench/quotas/tally.yaml", "bench/quotas/generated", ["typescript", "openapi"]],
  ["bench/system/club.yaml", "bench/system/generated", ["typescript"]],
  ["bench/tables/orders.yaml", "bench/tables/generated", ["typescript"]],
  ["test/app/post.yaml", "test/app/generated", ["typescript"]],
  ["test/calls/shelf.yaml", "test/calls/generated/shelf", ["typescript", "calls"]],
  ["schema/protocols/modbus-tcp.yaml", "test/calls/generated/modbus", ["typescript", "calls"]],
  ["test/calls/rows.yaml", "test/calls/generated/rows", ["typescript", "calls"]],
  ["test/calls/nbd.yaml", "test/calls/generated/nbd", ["typescript", "calls"]],
  ["test/calls/files.yaml", "test/calls/generated/files", ["typescript", "calls"]],
  ["test/calls/older-files.yaml", "test/calls/generated/older-files", ["typescript", "calls"]],
  ["verify/calls/keys.yaml", "verify/calls/generated/keys", ["typescript", "calls"]],
  ["verify/calls/declared.yaml", "verify/calls/generated/declared", ["typescript", "calls"]],
  ["test/codegen/tally.yaml", "test/codegen/generated", ["typescript"]],
  ["test/dev/long-form/schema.yaml", "test/dev/long-form/src/generated", ["typescript"]],
  ["test/http/callers/billing.yaml", "test/http/callers/generated", ["typescript", "openapi"]],
  ["test/http/bank.yaml", "test/http/generated", ["typescript", "openapi"]],
  ["test/http/jwt/mirror.yaml", "test/http/jwt/generated", ["typescript", "openapi"]],
  ["test/released/programs/billing/schema.yaml", "test/released/programs/billing/generated", ["typescript"]],
  ["test/released/programs/courier/courier.yaml", "test/released/programs/courier/generated", ["typescript"]],
  ["test/released/programs/ferry/schema.yaml", "test/released/programs/ferry/generated", ["typescript"]],
  ["test/released/programs/orchard/schema.yaml", "test/released/programs/orchard/generated", ["typescript"]],
  ["test/released/programs/stock/stock.yaml", "test/released/programs/stock/generated", ["typescript"]],
  ["test/released/programs/wallet/schema.yaml", "test/released/programs/wallet/generated", ["typescript"]],
  ["test/released/programs/tails/club/schema.yaml", "test/released/programs/tails/club/generated", ["typescript"]],
  ["test/released/programs/tails/gauge/schema.yaml", "test/released/programs/tails/gauge/generated", ["typescript"]],
  ["test/released/programs/tails/kiosk/schema.yaml", "test/released/programs/tails/kiosk/generated", ["typescript"]],
  [
    "test/released/programs/tails/library/schema.yaml",
    "test/released/programs/tails/library/generated",
    ["typescript"],
  ],
  ["test/released/programs/tails/porter/schema.yaml", "test/released/programs/tails/porter/generated", ["typescript"]],
  ["test/released/programs/tails/vault/schema.yaml", "test/released/programs/tails/vault/generated", ["typescript"]],
  ["test/testing/notes.yaml", "test/testing/generated", ["typescript"]],
  ["verify/nemesis/notices.yaml", "verify/nemesis/generated/notices", ["typescript"]],
  ["verify/nemesis/world.yaml", "verify/nemesis/generated/world", ["typescript"]],
  ["verify/simulator/service/depot.yaml", "verify/simulator/service/generated", ["typescript"]],
  ["verify/simulator/callers/vault.yaml", "verify/simulator/callers/generated", ["typescript"]],
  ["verify/simulator/system/office.yaml", "verify/simulator/system/generated", ["typescript"]],
];

export const projectTasks: readonly ProjectTask[] = schemas.map(([schema, out, emit]) => ({
  schema,
  out,
  emit,
  wireImport: out.startsWith("generated/") ? "../../runtime/wire/index.ts" : "hawser/wire",
  importExtension: ".ts",
  isForRuntime: out.startsWith("generated/"),
  // REFERENCE.md says the same as the manual, and the runtime needs neither JSON nor readers of streams.
  leaveOut: out.startsWith("generated/") ? ["manual.html", "json.ts", "stream.ts"] : "manual.html",
  byteOrder: out === "generated/capture-file-big" ? "big" : undefined,
  packageEmit: out.startsWith("generated/") ? emit : undefined,
  ...runtimeOptions[out],
}));
