import { type StateMachine, type TypedStateMachine, typed } from "hawser/server";
import { service } from "hawser/service";
import { serverCodec } from "./generated/codec.ts";
import type { CommandMessage, Done, Kept, Order } from "./generated/messages.ts";
import { definition } from "./generated/service.ts";

/** The same orders in four kinds of state. */
export const machines: Readonly<Record<string, () => StateMachine>> = {
  Map: () => typed(serverCodec(1), new OrderMap()),
  table: () => orderTable("plain"),
  "table with an index": () => orderTable("indexed"),
  "table with three indexes": () => orderTable("thrice"),
};

function orderTable(name: "plain" | "indexed" | "thrice"): StateMachine {
  return service(definition, {
    commands: {
      Add({ orders }, { tables }) {
        for (const order of orders) tables[name].put(order);
        return { type: "Done", count: tables[name].size };
      },
      Pay({ id }, { tables }) {
        const order = tables[name].get(id);
        if (order !== undefined) tables[name].put({ ...order, isPaid: !order.isPaid });
        return { type: "Done", count: tables[name].size };
      },
    },
  });
}

/** A state machine as users write it by hand. It has no order, no undo and no digest, and checks no row. */
class OrderMap implements TypedStateMachine<ReturnType<typeof serverCodec>> {
  #orders = new Map<number, Order>();

  apply(command: CommandMessage): Done {
    if (command.type === "Add") {
      for (const order of command.orders) this.#orders.set(order.id, order);
    } else {
      const order = this.#orders.get(command.id);
      if (order !== undefined) this.#orders.set(order.id, { ...order, isPaid: !order.isPaid });
    }
    return { type: "Done", count: this.#orders.size };
  }

  query(): never {
    throw new Error("there are no queries");
  }

  snapshot(): Iterable<Kept> {
    return this.snapshotView();
  }

  snapshotView(): Iterable<Kept> {
    return keptOf([...this.#orders.values()]);
  }

  async restore(chunks: AsyncIterable<Kept>): Promise<void> {
    this.#orders = new Map();
    for await (const { order } of chunks) this.#orders.set(order.id, order);
  }
}

function* keptOf(orders: readonly Order[]): Generator<Kept> {
  for (const order of orders) yield { type: "Kept", order };
}
