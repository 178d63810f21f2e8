import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";

/**
 * The state of a link. Held data stays in the network without either side noticing, and arrives late when the link
 * passes again. So requests can take effect after everybody has given them up. To lose the data instead, call `cut`
 * first.
 *
 * - `pass`: transmits everything.
 * - `blackhole`: holds the data of both sides, and the ends of connections.
 * - `hold responses`: requests arrive, responses are held.
 * - `hold requests`: requests are held, earlier responses still arrive.
 * - `refuse`: closes existing connections, and each new one.
 */
export type LinkMode = "pass" | "blackhole" | "hold responses" | "hold requests" | "refuse";

/** Options of a proxy. */
export interface ProxyOptions {
  /** Port on loopback. Default: a free port. */
  readonly port?: number | undefined;
  /**
   * Identifies the source of a connection by its first bytes. It is called until it returns a name. Several processes
   * can then share a link and still have different modes.
   */
  readonly sourceOf?: ((bytes: Buffer) => string | undefined) | undefined;
}

/** The origin of bytes. */
export type Side = "client" | "server";

/** Both sockets of a connection through the proxy. */
export interface CarriedConnection {
  readonly client: Socket;
  readonly target: Socket;
}

/**
 * A link between processes that can fail like a network. It forwards TCP connections from its own port to another one
 * on loopback. `npm run verify -- nemesis` has one for each pair of processes.
 */
export class TcpProxy implements AsyncDisposable {
  /** The port of the proxy. */
  readonly port: number;
  /** Returns the bytes to forward instead of those from one side. Tests may replace it. */
  passes: (bytes: Buffer, from: Side, connection: CarriedConnection) => Buffer = (bytes) => bytes;
  readonly #server: Server;
  #targetPort: number;
  readonly #sourceOf: ProxyOptions["sourceOf"];
  readonly #passages = new Set<Passage>();
  readonly #modeOfSource = new Map<string, LinkMode>();
  #mode: LinkMode = "pass";

  /** Starts a link to a port. The target does not have to listen yet. */
  static async start(targetPort: number, { port = 0, sourceOf }: ProxyOptions = {}): Promise<TcpProxy> {
    const server = createServer({ noDelay: true }).listen(port, "127.0.0.1");
    await once(server, "listening");
    return new TcpProxy(server, targetPort, sourceOf);
  }

  private constructor(server: Server, targetPort: number, sourceOf: ProxyOptions["sourceOf"]) {
    const bound = server.address();
    if (bound === null || typeof bound === "string") throw new Error("a TCP server has a port");
    this.port = bound.port;
    this.#server = server;
    this.#targetPort = targetPort;
    this.#sourceOf = sourceOf;
    server.on("connection", (client) => this.#carry(client));
  }

  /** The address of the proxy, as hawser's clients use it. */
  get address(): string {
    return `tcp://127.0.0.1:${this.port}`;
  }

  /** Redirects new connections to another port. */
  lead(targetPort: number): void {
    this.#targetPort = targetPort;
  }

  /** The number of connections. */
  get connections(): number {
    return this.#passages.size;
  }

  /**
   * Sets the mode for existing and new connections, either of one source or of all. The latter replaces modes of single
   * sources.
   */
  set(mode: LinkMode, source?: string): void {
    if (source === undefined) {
      this.#mode = mode;
      this.#modeOfSource.clear();
    } else {
      this.#modeOfSource.set(source, mode);
    }
    for (const passage of this.#passages) passage.set(this.#modeOf(passage.source));
  }

  /**
   * Closes connections at once, of one source or of all. Data in transit is lost. It does not use a TCP reset, because
   * after `resetAndDestroy` Node may keep the handle of a failed socket and never exit.
   */
  cut(source?: string): void {
    for (const passage of this.#passages) {
      if (source === undefined || passage.source === source) passage.end();
    }
  }

  /** Closes the link and its port. */
  async close(): Promise<void> {
    this.#server.close();
    this.cut();
    if (this.#server.listening) await once(this.#server, "close");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #carry(client: Socket): void {
    const target = connect({ port: this.#targetPort, host: "127.0.0.1", noDelay: true });
    const passage: Passage = new Passage({ client, target }, (bytes, from) => {
      if (from === "client" && passage.source === undefined) this.#identify(passage, bytes);
      return this.passes(bytes, from, { client, target });
    });
    const closed = () => {
      if (client.closed && target.closed) this.#passages.delete(passage);
    };
    client.on("close", closed);
    target.on("close", closed);
    this.#passages.add(passage);
    passage.set(this.#mode);
  }

  #identify(passage: Passage, bytes: Buffer): void {
    passage.source = this.#sourceOf?.(bytes);
    passage.set(this.#modeOf(passage.source));
  }

  #modeOf(source: string | undefined): LinkMode {
    return (source === undefined ? undefined : this.#modeOfSource.get(source)) ?? this.#mode;
  }
}

/** One connection through a proxy. */
class Passage {
  source: string | undefined;
  readonly #client: Socket;
  readonly #target: Socket;
  readonly #requests: Direction;
  readonly #responses: Direction;

  constructor({ client, target }: CarriedConnection, passes: (bytes: Buffer, from: Side) => Buffer) {
    this.#client = client;
    this.#target = target;
    this.#requests = new Direction(client, target, (bytes) => passes(bytes, "client"));
    this.#responses = new Direction(target, client, (bytes) => passes(bytes, "server"));
  }

  set(mode: LinkMode): void {
    if (mode === "refuse") this.end();
    this.#requests.hold(mode === "blackhole" || mode === "hold requests");
    this.#responses.hold(mode === "blackhole" || mode === "hold responses");
  }

  end(): void {
    this.#requests.hold(false);
    this.#responses.hold(false);
    this.#client.destroy();
    this.#target.destroy();
  }
}

/** The data from one side of a connection to the other. */
class Direction {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #held: Buffer[] = [];
  #isHeld = false;
  /** How the sender closed, while this is held back. */
  #end: "closed" | "broken" | undefined;

  constructor(from: Socket, to: Socket, passes: (bytes: Buffer) => Buffer) {
    this.#from = from;
    this.#to = to;
    from.on("data", (bytes: Buffer) => this.#pass(passes(bytes)));
    from.on("error", () => {});
    from.on("close", (hadError) => {
      this.#end = hadError ? "broken" : "closed";
      if (!this.#isHeld) this.#passEnd();
    });
    const resume = () => {
      if (!this.#isHeld) from.resume();
    };
    // A closed socket never drains, and a sender that stays paused would never notice its own end.
    to.on("drain", resume).on("close", resume);
  }

  hold(isHeld: boolean): void {
    if (isHeld === this.#isHeld) return;
    this.#isHeld = isHeld;
    if (isHeld) {
      this.#from.pause();
      return;
    }
    for (const bytes of this.#held.splice(0)) this.#pass(bytes);
    if (this.#end === undefined) this.#from.resume();
    else this.#passEnd();
  }

  #pass(bytes: Buffer): void {
    if (this.#isHeld) this.#held.push(bytes);
    else if (this.#to.writable && !this.#to.write(bytes)) this.#from.pause();
  }

  #passEnd(): void {
    if (this.#end === "broken") this.#to.destroy();
    else this.#to.end();
  }
}
