import type { TypedApplyContext, TypedCommandContext, TypedStateMachine } from "hawser/server";
import type { serverCodec } from "./generated/codec.ts";
import type { CommandMessage, Order, ResultMessage, SnapshotMessage } from "./generated/messages.ts";

/** The capability of workers that can resize. Its value is the worker's name. */
export const RESIZE: string = "resize";

type Context = TypedCommandContext<typeof serverCodec>;

/**
 * Pictures to be resized, and the customers that want them. `context.work` assigns each picture to a session that can
 * resize it, and to another one when that session ends. So this class does not store the assignment.
 */
export class WorkQueue implements TypedStateMachine<typeof serverCodec> {
  readonly #orders = new Map<number, Order>();
  /** For each customer, the finished orders that it has not been told about. */
  readonly #news = new Map<string, Set<Order>>();

  apply(command: CommandMessage, context: Context): ResultMessage {
    const result =
      command.type === "Resize" ? this.#accept(command.picture, context) : this.#confirm(command.workId, context);
    this.#tellNews(context);
    return result;
  }

  query(): Uint8Array {
    throw new Error("the work queue answers no queries");
  }

  /** Cancels the work for the customer whose session has ended. */
  sessionEnded(
    { sessionId }: { readonly sessionId: string },
    _reason: string,
    { work }: TypedApplyContext<typeof serverCodec>,
  ): void {
    this.#news.delete(sessionId);
    for (const { workId, customer } of this.#orders.values()) {
      if (customer !== sessionId) continue;
      work.cancel(workId);
      this.#orders.delete(workId);
    }
  }

  *snapshot(): Generator<SnapshotMessage> {
    yield* this.#orders.values();
    for (const orders of this.#news.values()) yield* orders;
  }

  /** Commands go on during a snapshot, because no order is ever changed in place. */
  snapshotView(): readonly SnapshotMessage[] {
    return [...this.snapshot()];
  }

  async restore(chunks: AsyncIterable<SnapshotMessage>): Promise<void> {
    this.#orders.clear();
    this.#news.clear();
    for await (const order of chunks) {
      if (order.worker === undefined) this.#orders.set(order.workId, order);
      else this.#addNews(order);
    }
  }

  #accept(picture: string, { session, work }: Context): ResultMessage {
    const workId = work.add(RESIZE, (id) => ({ type: "ResizeThis", workId: id, picture }));
    if (workId === undefined) throw new Error("too many pictures wait already");
    this.#orders.set(workId, { type: "Order", workId, picture, customer: session.sessionId });
    return { type: "Accepted", workId };
  }

  #confirm(workId: number, { session, work }: Context): ResultMessage {
    const order = this.#orders.get(workId);
    if (!work.complete(workId) || order === undefined) throw new Error(`the work ${workId} is not with this session`);
    this.#orders.delete(workId);
    this.#addNews({ ...order, worker: session.capabilities[RESIZE] ?? "" });
    return { type: "Confirmed" };
  }

  #addNews(order: Order): void {
    const orders = this.#news.get(order.customer) ?? new Set();
    this.#news.set(order.customer, orders.add(order));
  }

  /**
   * Tells customers about finished orders. `send` returns false if a customer has left too many server requests unread.
   * Its news then wait for a later command.
   */
  #tellNews({ send }: Context): void {
    for (const [customer, orders] of this.#news) {
      for (const order of orders) {
        if (!send(customer, { type: "Resized", picture: order.picture, worker: order.worker ?? "" })) break;
        orders.delete(order);
      }
      if (orders.size === 0) this.#news.delete(customer);
    }
  }
}
