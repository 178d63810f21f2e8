import { type Service, type ServiceContext, type ServiceDefinition, service } from "hawser/service";
import type { AnyTypes } from "../support/build-service.ts";

export type HeapTypes = AnyTypes<"orders" | "links" | "pages" | "blobs", never, "remind">;

/** Each adds one item of its kind. */
export const additions: Readonly<Record<string, (id: number, context: ServiceContext<HeapTypes>) => unknown>> = {
  orders: (id, { tables }) =>
    tables.orders.put({
      id,
      user: `user-${mixed(id) % 100_003}`,
      mail: `m${mixed(id)}@example.com`,
      at: 1_767_225_600_000 + id,
      cents: 4_500,
    }),
  links: (id, { tables }) => tables.links.put({ id: uuidOf(id), from: uuidOf(id + 1), to: uuidOf(id + 2), at: id }),
  pages: (id, { tables }) => tables.pages.put({ path: wide(id, 930), owner: id % 7, size: mixed(id), at: id }),
  blobs: (id, { tables }) => tables.blobs.put({ id, text: "a".repeat(5_000) }),
  otherBlobs: (id, { tables }) => tables.blobs.put({ id, text: "b".repeat(5_000) }),
  otherPages: (id, { tables }) => tables.pages.put({ path: wide(id, 930), owner: id % 5, size: id, at: mixed(id) }),
  timers: (id, { timers }) => timers.remind.set(wide(id, 40), 2 ** 45 + id),
  work: (id, { work }) => work.add({ type: "First", id }),
  nothing: () => {},
};

/** The service of `heap.yaml`. */
export function heapService(
  definition: ServiceDefinition<HeapTypes>,
  migrate?: (context: ServiceContext<HeapTypes>) => void,
): Service<HeapTypes> {
  return service(
    definition,
    {
      commands: {
        Add({ kind, first, count }, context) {
          for (let at = 0; at < Number(count); at++) additions[String(kind)]?.(Number(first) + at, context);
          return { type: "Done" };
        },
        Remove({ first, count }, { tables }) {
          for (let at = 0; at < Number(count); at++) tables.orders.delete(Number(first) + at);
          return { type: "Done" };
        },
      },
      queries: {
        GetSizes: (_, { tables }) => ({
          type: "Sizes",
          rows: tables.orders.size + tables.links.size + tables.pages.size + tables.blobs.size,
        }),
      },
      versionChanged: (_, context) => migrate?.(context),
      // These calls must reach the limits of the heap.
      budgets: { "commands.Add": UNLIMITED, versionChanged: UNLIMITED },
      timers: { remind() {} },
      work: {
        First: { done: ({ id }, _, { work }) => work.add({ type: "Next", id }), failed() {} },
        Next: { done: ({ id }, _, context) => void additions["orders"]?.(Number(id), context), failed() {} },
      },
    },
    { oldestVersion: 1 },
  );
}

const UNLIMITED = { rowsRead: 2 ** 40, bytesRead: 2 ** 40, rowsWritten: 2 ** 40, bytesWritten: 2 ** 40 };

/** Another number for each id, in no order. */
function mixed(id: number): number {
  return Math.imul(id, 0x9e3779b1) >>> 0;
}

function uuidOf(id: number): string {
  return `${mixed(id).toString(16).padStart(8, "0")}-5d0f-4c1a-9a37-6a5f1f0d7e21`;
}

/** One character beyond Latin-1 doubles the memory of the whole text. */
function wide(id: number, length: number): string {
  return `€${mixed(id)}`.padEnd(length, "x");
}
