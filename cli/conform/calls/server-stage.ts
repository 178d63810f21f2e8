import type { AdapterOptions } from "./adapter.ts";
import { Connection } from "./connection.ts";
import type { Message } from "./family-messages.ts";
import { Inbox } from "./inbox.ts";
import type { Material } from "./material.ts";
import { idAt, inCall, type SampleFlow } from "./sample-flow.ts";
import { type Arrival, socketsOf } from "./sockets.ts";
import type { Steered } from "./steered.ts";

/** A call whose handler runs. */
export interface HandledCall {
  readonly flow: SampleFlow;
  readonly call: number;
  readonly id: unknown;
}

/** hawser as the client of a server under test. */
export class ServerStage {
  readonly server: Steered;
  readonly #material: Material;
  readonly #timeoutMs: number;
  readonly #cleanup: DisposableStack;
  #address = "";
  #connection: Connection | undefined;

  constructor(server: Steered, material: Material, timeoutMs: number, cleanup: DisposableStack) {
    this.server = server;
    this.#material = material;
    this.#timeoutMs = timeoutMs;
    this.#cleanup = cleanup;
  }

  /** The newest connection. */
  get client(): Connection {
    return this.#connection as Connection;
  }

  /** Starts the server, and connects to it. */
  async serve(options: AdapterOptions = {}): Promise<void> {
    const { link, calls } = this.#material;
    this.server.tell({ action: "serve", family: calls.requests.name, link, options });
    this.#address = (await this.server.expect({ event: "ready" })).address ?? "";
    await this.dial();
  }

  async dial(): Promise<void> {
    const { link, requests, answers, hello } = this.#material;
    const arrivals = new Inbox<Arrival>(this.#timeoutMs);
    const sockets = socketsOf(link, answers.codec.end, this.#cleanup);
    const socket = await sockets.dial(this.#address, (arrival) => arrivals.add(arrival));
    const settings = { link, sent: requests, received: answers };
    this.#connection = new Connection(socket, arrivals, settings);
    if (hello === undefined) return;
    await this.client.send(hello);
    await this.expectVersions();
  }

  async expectVersions(): Promise<void> {
    const { hello, calls, newest } = this.#material;
    await this.client.expectMessage(this.#material.versionsFor(hello as Message, calls.versions[0] as number, newest));
  }

  /** Waits for the handler of a message, and returns its number. */
  async handlerOf(message: Message): Promise<number> {
    const { requests, newest } = this.#material;
    const version = this.client.version ?? newest;
    return (await this.server.expect({ event: "request", hex: requests.hex(message), version })).call as number;
  }

  /** Sends a request with the id at this position of the flow's range. */
  async ask(flow: SampleFlow, position = 0): Promise<void> {
    await this.client.send(inCall(flow, flow.ask, idAt(flow, position)));
  }

  async started(flow: SampleFlow, position = 0): Promise<HandledCall> {
    const id = idAt(flow, position);
    return { flow, id, call: await this.handlerOf(inCall(flow, flow.ask, id)) };
  }

  async call(flow: SampleFlow, position = 0): Promise<HandledCall> {
    await this.ask(flow, position);
    return this.started(flow, position);
  }

  /** The handler gives an answer with the id and counter of its example. The server must replace them. */
  async answer(
    { flow, call, id }: HandledCall,
    answer: Message = flow.last[0] as Message,
    position = 0,
  ): Promise<void> {
    this.server.tell({ action: "answer", call, hex: this.#material.answers.hex(answer) });
    // A handler with several answers may run on after the last one.
    if (flow.plan.partial.length > 0 && flow.last.includes(answer)) this.server.tell({ action: "finish", call });
    await this.client.expectMessage(inCall(flow, answer, id, position));
  }

  async roundTrip(flow: SampleFlow, position = 0): Promise<void> {
    await this.answer(await this.call(flow, position));
  }

  /** Sends a further request, which the handler must get. */
  async more({ flow, call, id }: HandledCall, message: Message, position: number): Promise<void> {
    const sent = inCall(flow, message, id, position);
    await this.client.send(sent);
    this.server.tell({ action: "read", call });
    await this.server.expect({ event: "more", call, hex: this.#material.requests.hex(sent) });
  }

  async expectAborted({ call }: HandledCall): Promise<void> {
    await this.server.expect({ event: "aborted", call });
  }

  async expectFailure({ flow, id }: HandledCall): Promise<void> {
    await this.client.expectMessage(inCall(flow, flow.failure as Message, id));
  }
}
