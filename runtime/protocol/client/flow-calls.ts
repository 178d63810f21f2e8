import type { ClientMessage, ServerMessage } from "../../../generated/protocol/messages.ts";
import { RequestError, type RequestErrorCode } from "../shared/errors.ts";
import type { ClientOutput } from "./client-output.ts";
import type { AnswerTo, FlowCall, PlainFlow, ServedFlow } from "./plain-flows.ts";

/**
 * Gives the requests of plain flows their ids, and finds the call of each answer. So a new request needs no code in the core.
 *
 * A call belongs to one connection, and is never sent again, because only commands are safe to repeat.
 */
export class FlowCalls {
  readonly #output: ClientOutput;
  /** A call that has timed out stays until its answer comes, so that no later call gets that answer. */
  readonly #waiting = new Set<Waiting>();
  #count = 0;

  constructor(output: ClientOutput) {
    this.#output = output;
  }

  get nextDeadline(): number | undefined {
    let first: number | undefined;
    for (const { timeoutAt } of this.#waiting)
      if (timeoutAt !== undefined) first = Math.min(first ?? timeoutAt, timeoutAt);
    return first;
  }

  begin(call: FlowCall, isConnected: boolean, now: number): void {
    const { flow, fields } = call;
    const refuse = (code: RequestErrorCode, why: string) => call.settle(new RequestError(code, "not-applied", why));
    const id = this.#freeId(flow);
    if (!isConnected) refuse("ERR_DISCONNECTED", "there is no connection");
    else if (id === undefined) refuse("ERR_OVERLOADED", `each ${flow.match} awaits an answer`);
    else {
      const request = { ...fields, type: flow.ask, [flow.match]: id } as ClientMessage;
      const isSent = this.#output.sendSince(flow.since, request);
      if (isSent) this.#waiting.add({ call, request, id, timeoutAt: now + call.timeoutMs });
      else
        refuse(
          "ERR_UNSUPPORTED",
          `${flow.ask} needs protocol ${flow.since}, the connection has ${this.#output.version}`,
        );
    }
  }

  /** `Flow` makes the compiler refuse a message that answers none of the served flows. */
  answered<Flow extends PlainFlow = ServedFlow>(answer: NoInfer<AnswerTo<Flow>>): void {
    const message: ServerMessage = answer;
    const isAnswered = ({ call: { flow }, id }: Waiting) =>
      flow.answers.includes(message.type) && Reflect.get(message, flow.match) === id;
    const waiting = [...this.#waiting].find(isAnswered);
    if (waiting !== undefined) this.#end(waiting, message);
  }

  /** Fails the call whose request the codec has refused. Returns false if the request is not from here. */
  unsent(request: ClientMessage, problem: string): boolean {
    const waiting = [...this.#waiting].find((one) => one.request === request);
    if (waiting !== undefined) this.#end(waiting, new RequestError("ERR_UNSUPPORTED", "not-applied", problem));
    return waiting !== undefined;
  }

  deadline(now: number): void {
    for (const waiting of this.#waiting) {
      if (waiting.timeoutAt === undefined || waiting.timeoutAt > now) continue;
      const { flow, timeoutMs, settle } = waiting.call;
      waiting.timeoutAt = undefined;
      settle(new RequestError("ERR_TIMEOUT", "unknown", `${flow.ask} got no answer within ${timeoutMs} ms`));
    }
  }

  disconnected(): void {
    for (const waiting of this.#waiting)
      this.#end(waiting, new RequestError("ERR_DISCONNECTED", "unknown", "the connection has ended"));
  }

  #end(waiting: Waiting, outcome: ServerMessage | RequestError): void {
    this.#waiting.delete(waiting);
    if (waiting.timeoutAt !== undefined) waiting.call.settle(outcome);
  }

  /** Flows can share an answer, so no two calls have the same id. */
  #freeId({ ids: [min, max] }: PlainFlow): number | undefined {
    const taken = new Set([...this.#waiting].map(({ id }) => id));
    for (let tries = 0; tries <= taken.size; tries++) {
      const id = min + (this.#count++ % (max - min + 1));
      if (!taken.has(id)) return id;
    }
    return undefined;
  }
}

interface Waiting {
  readonly call: FlowCall;
  readonly request: ClientMessage;
  readonly id: number;
  /** `undefined` once the call has timed out. */
  timeoutAt: number | undefined;
}
