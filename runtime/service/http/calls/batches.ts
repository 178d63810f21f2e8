import { RecentMap } from "../../../protocol/collections/recent-map.ts";
import { capabilityOf } from "../../../protocol/shared/job-names.ts";
import { shortened } from "../../../wire/json/parse-json.ts";
import { type FlowDefinition, namesOf } from "../../machine/definition.ts";
import type { Allowances } from "../callers/allowances.ts";
import type { Caller } from "../callers/callers.ts";
import type { ActiveVersion } from "../cluster/active-version.ts";
import type { Reply } from "../exchange.ts";
import type { WorkerRoutes } from "../jobs/worker-routes.ts";
import { limits } from "../limits.ts";
import type { Body, Messages } from "../messages/messages.ts";
import { Problem, problemOf, versionChanged } from "../problem.ts";
import type { ObservedRequest, RequestObserver } from "../requests/request-observer.ts";
import { beginningOf, commandItemOf, itemsOf, reportItemOf, workIdOf } from "./batch-bodies.ts";
import { outcomeOf, replyWithOutcomes } from "./batch-replies.ts";
import type { Commands } from "./commands.ts";

/** The parts that answer single requests. */
export interface BatchParts {
  readonly flows: readonly FlowDefinition[];
  readonly version: ActiveVersion;
  readonly allowances: Allowances;
  readonly observer: RequestObserver;
  readonly commands: Commands;
  readonly workerRoutes: WorkerRoutes;
  problemOf(error: unknown): Problem;
}

/** A request with several items, whose caller has been admitted. */
export interface Batch {
  readonly body: Body;
  readonly caller: Caller;
  readonly request: ObservedRequest;
  readonly messages: Messages;
}

/** An item that has been read. */
interface Item {
  /** The route of the single request that the item stands for. */
  readonly route: string;
  readonly key?: string | undefined;
  answer(caller: Caller): Reply | Promise<Reply>;
}

/** Says when an item is charged against the rates. */
type Payment = "paid" | "now" | "later";

/** Answers batches. Each item is charged, answered and counted by the same code as the single request that it stands for. */
export class Batches {
  readonly #parts: BatchParts;
  readonly #commandFlows: ReadonlyMap<unknown, FlowDefinition>;
  /** The accounts and keys of the commands that were answered in partly refused batches. */
  readonly #answered = new RecentMap<string, true>(limits.httpRepeatedKeysLengthMax, (name) => name.length);

  constructor(parts: BatchParts) {
    this.#parts = parts;
    this.#commandFlows = new Map(
      parts.flows.flatMap((flow) => (flow.kind === "command" ? namesOf(flow).map((name) => [name, flow]) : [])),
    );
  }

  async commands(batch: Batch): Promise<Reply> {
    const { version, commands } = this.#parts;
    const { messages } = batch;
    const items = itemsOf(batch.body, "commands");
    // No item waits for anything on its way to the session, so the commands keep their order.
    const activeVersion = version.known ?? (await version.learn());
    return this.#answer(batch, items, (json) => {
      const { content, key } = commandItemOf(json);
      const type = messages.typeOfCommand(content);
      const flow = this.#commandFlows.get(type);
      if (flow === undefined) throw noSuchCommand(type);
      const answer = async (caller: Caller) => {
        try {
          const sent = messages.read(content, "command", [flow.ask], activeVersion);
          return await commands.answer({ flow, sent, key, messages }, caller, content.format);
        } catch (error) {
          // A retry would be applied after the later commands of the batch.
          throw (await version.explains(error, caller, activeVersion)) ? versionChanged() : error;
        }
      };
      return { route: `/commands/${flow.ask}`, key, answer };
    });
  }

  begin(flow: FlowDefinition, batch: Batch): Promise<Reply> {
    const { reservation, workIds } = beginningOf(batch.body);
    const begin = this.#parts.workerRoutes.beginningIn(capabilityOf(flow), reservation);
    const route = `/work/${flow.ask}`;
    return this.#answer(batch, workIds, (json) => ({ route, answer: () => begin(workIdOf(json)) }));
  }

  reports(flow: FlowDefinition, batch: Batch): Promise<Reply> {
    const [done, failed] = [`/work/${flow.ask}/{workId}/{attempt}/done`, `/work/${flow.ask}/{workId}/{attempt}/failed`];
    return this.#answer(batch, itemsOf(batch.body, "reports"), (json) => {
      const { attempt, report } = reportItemOf(json);
      const answer = (caller: Caller) => this.#parts.workerRoutes.report(flow, attempt, report, caller, batch.messages);
      return { route: "result" in report ? done : failed, answer };
    });
  }

  /**
   * A caller may resend a whole batch after a part was refused. If the items that were already answered used up its
   * rate each time, the others would never be applied. So these duplicates are charged last, and may overdraw the rate.
   */
  async #answer(batch: Batch, jsons: readonly unknown[], read: (json: unknown) => Item): Promise<Reply> {
    const { allowances } = this.#parts;
    const { caller } = batch;
    const items = jsons.map((json) => itemOf(json, read));
    const names = items.map(({ key }) => key && `${caller.account}\n${key}`);
    const isRepeated = names.map((name) => name !== undefined && this.#answered.get(name) === true);
    // The batch itself has been counted as a request, which pays for one item.
    const paidAt = Math.max(0, isRepeated.indexOf(false));
    const payments = isRepeated.map((is, at): Payment => (at === paidAt ? "paid" : is ? "later" : "now"));
    const answering = items.map((item, at) => this.#answerItem(batch, item, payments[at]));
    const owedCount = payments.filter((payment) => payment === "later").length;
    if (owedCount > 0) allowances.overdraw(caller, owedCount);
    const replies = await Promise.all(answering);
    const refusedCount = replies.filter(({ status }) => status === 429).length;
    if (refusedCount > 0) {
      for (const [at, name] of names.entries()) if (name && replies[at]?.status !== 429) this.#answered.set(name, true);
      await allowances.paceRefusals(caller, refusedCount);
    }
    return replyWithOutcomes(replies.map(outcomeOf));
  }

  async #answerItem({ caller, request }: Batch, item: Item, payment: Payment | undefined): Promise<Reply> {
    const { allowances, observer } = this.#parts;
    const observed = observer.beginItem(request, item.route);
    let taken = 0;
    let reply: Reply;
    try {
      if (payment === "now") allowances.charge(caller);
      if (payment !== "paid") {
        allowances.requests.take(caller.account, 1);
        taken = 1;
      }
      reply = await item.answer(observed.span === undefined ? caller : { ...caller, trace: observed.span.context });
    } catch (error) {
      reply = this.#parts.problemOf(error).reply;
    }
    allowances.requests.giveBack(caller.account, taken);
    observer.end(observed, reply);
    return reply;
  }
}

function noSuchCommand(type: unknown): Problem {
  const given = typeof type === "string" ? `, not ${JSON.stringify(shortened(type))}` : "";
  return new Problem(400, "ERR_BAD_REQUEST", `type must name a command of this service${given}`, { field: "type" });
}

/** An item that cannot be read is still charged and counted. */
function itemOf(json: unknown, read: (json: unknown) => Item): Item {
  try {
    return read(json);
  } catch (error) {
    return { route: "other", answer: () => problemOf(error).reply };
  }
}
