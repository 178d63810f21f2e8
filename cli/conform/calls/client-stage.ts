import { deadlineMs } from "../limits.ts";
import type { AdapterAction, AdapterOptions } from "./adapter.ts";
import { Connection } from "./connection.ts";
import type { Message } from "./family-messages.ts";
import { Inbox } from "./inbox.ts";
import type { Material } from "./material.ts";
import { idIn, inCall, type SampleFlow } from "./sample-flow.ts";
import { type Arrival, type FrameSocket, socketsOf } from "./sockets.ts";
import type { Steered } from "./steered.ts";

/** A call whose request has arrived. */
export interface ArrivedCall {
  readonly flow: SampleFlow;
  readonly call: number;
  readonly id: unknown;
}

/** hawser as the server of a client under test. */
export class ClientStage {
  readonly client: Steered;
  /** The versions with which it answers the client's question. Without them it stays silent. */
  versions: readonly [oldest: number, newest: number] | undefined;
  readonly #material: Material;
  readonly #timeoutMs: number;
  readonly #cleanup: DisposableStack;
  readonly #accepted: Inbox<Connection>;
  #connection: Connection | undefined;
  #lastCall = 0;

  constructor(client: Steered, material: Material, timeoutMs: number, cleanup: DisposableStack) {
    this.client = client;
    this.versions = [material.calls.versions[0] as number, material.newest];
    this.#material = material;
    this.#timeoutMs = timeoutMs;
    this.#cleanup = cleanup;
    this.#accepted = new Inbox(timeoutMs);
  }

  /** The connection on which the last request has arrived. */
  get server(): Connection {
    return this.#connection as Connection;
  }

  async connect(options: AdapterOptions = {}): Promise<void> {
    const { link, calls, requests } = this.#material;
    const address = await socketsOf(link, requests.codec.end, this.#cleanup).listen((socket) => this.#accept(socket));
    this.client.tell({ action: "connect", family: calls.requests.name, link, address, options });
    await this.client.expect({ event: "ready" });
  }

  /** Waits for the client's next connection. */
  async accept(): Promise<Connection> {
    this.#connection = await this.#accepted.take("a connection");
    return this.#connection;
  }

  /** Starts a call, and returns its number. */
  start(flow: SampleFlow, options: Pick<AdapterAction, "timeoutMs" | "keepsId"> = {}): number {
    // A DEALER takes no call without a time limit.
    const timeoutMs = flow.plan.quiet && !this.#material.isTcp ? this.#timeoutMs : undefined;
    return this.tell("call", flow.ask, { timeoutMs, ...options });
  }

  /** Sends a command with a new number, and returns that. */
  tell(action: "call" | "send", message: Message, options: Partial<AdapterAction> = {}): number {
    const call = ++this.#lastCall;
    this.client.tell({ action, call, hex: this.#material.requests.hex(message), ...options });
    return call;
  }

  /** Waits for the request of a call. */
  async arrival(flow: SampleFlow, call: number): Promise<ArrivedCall> {
    const server = this.#connection ?? (await this.accept());
    const wanted = (found: Message) => (flow.ids === undefined ? flow.ask : inCall(flow, flow.ask, idIn(flow, found)));
    return { flow, call, id: idIn(flow, await server.expect(flow.ask.type, wanted)) };
  }

  call(flow: SampleFlow, options: Pick<AdapterAction, "timeoutMs" | "keepsId"> = {}): Promise<ArrivedCall> {
    return this.arrival(flow, this.start(flow, options));
  }

  /** The usual last answer of a call. */
  lastOf({ flow, id }: ArrivedCall): Message {
    return inCall(flow, flow.last[0] as Message, id);
  }

  async expectAnswer({ call }: ArrivedCall, answer: Message): Promise<void> {
    await this.client.expect({ event: "answer", call, hex: this.#material.answers.hex(answer) });
  }

  /** Sends an answer, which the program must get. */
  async answer(call: ArrivedCall, answer: Message = this.lastOf(call)): Promise<void> {
    await this.server.send(answer);
    await this.expectAnswer(call, answer);
  }

  async roundTrip(flow: SampleFlow): Promise<ArrivedCall> {
    const call = await this.call(flow);
    await this.answer(call);
    return call;
  }

  async expectFailure(call: number, code: string, outcome?: "unknown" | "not-applied"): Promise<void> {
    await this.client.expect({ event: "failed", call, code, ...(outcome && { outcome }) });
  }

  /** The flow's cancelling message must come, if it has one. */
  async expectStop({ flow, id }: ArrivedCall): Promise<void> {
    if (flow.stop !== undefined) await this.server.expectMessage(inCall(flow, flow.stop, id));
  }

  /** Makes a call that gets no answer in time. An earlier call shows that the connection is ready. */
  async timedOutCall(flow: SampleFlow): Promise<ArrivedCall> {
    await this.roundTrip(flow);
    const call = await this.call(flow, { timeoutMs: deadlineMs });
    await this.expectFailure(call.call, "ERR_TIMEOUT", "unknown");
    await this.expectStop(call);
    return call;
  }

  #accept(socket: FrameSocket): (arrival: Arrival) => void {
    const { link, requests, answers, hello } = this.#material;
    const arrivals = new Inbox<Arrival>(this.#timeoutMs);
    const settings = { link, sent: answers, received: requests };
    const connection = new Connection(socket, arrivals, settings);
    this.#accepted.add(connection);
    return (arrival) => {
      try {
        const { message, version } = arrival instanceof Uint8Array ? requests.codec.decode(arrival) : {};
        if (hello === undefined || (message as Message | undefined)?.type !== hello.type) arrivals.add(arrival);
        else if (this.versions !== undefined) {
          const answer = this.#material.versionsFor(message as Message, ...this.versions);
          void connection.sendFrames(answers.codec.encode(answer, version));
        }
      } catch (error) {
        arrivals.add(error as Error);
      }
    };
  }
}
