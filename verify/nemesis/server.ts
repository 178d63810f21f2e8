import { freePorts } from "../../examples/free-ports.ts";
import { TcpProxy } from "../../test/support/proxy.ts";
import { NemesisChild } from "./child-process.ts";
import type { MemoryUse } from "./memory-use.ts";
import type { Releases } from "./releases.ts";

export interface ServerSettings {
  /** The old code has only version 1 of the schema, and the new code has both. */
  readonly release: "old" | "new";
  readonly variables: Readonly<Record<string, string>>;
  readonly snapshotEntries: number;
}

export type ServerOrder = { readonly type: "setClock"; readonly offsetMs: number } | { readonly type: "tellMemory" };
export type ServerMessage =
  | { readonly type: "serving" }
  | { readonly type: "trouble"; readonly text: string }
  | ({ readonly type: "memory" } & MemoryUse);

/** The proxies around a server. Only operators reach it without one. */
export interface ServerLinks {
  /** Its address in `MEMBERS`, where the other servers connect. */
  readonly members: TcpProxy;
  /** One for each group of hawser's clients, so that a partition can divide them. */
  readonly clients: readonly TcpProxy[];
  readonly http: TcpProxy;
  /** One to each member of etcd. */
  readonly etcd: readonly TcpProxy[];
}

export interface ServerOwner {
  readonly directory: string;
  readonly releases: Releases;
  settingsOf(server: Server): ServerSettings;
  trouble(text: string): void;
}

/** One server, over all its restarts. */
export class Server {
  readonly name: string;
  readonly ports: Readonly<Record<"tcp" | "http" | "admin" | "snapshots", number>>;
  readonly links: ServerLinks;
  /** The code with which the next process starts. */
  release: ServerSettings["release"] = "old";
  /** Where the next process keeps its rows. */
  storage: "memory" | "disk" = "memory";
  /** The code of an error with which the present process may end. */
  mayFailWith: string | undefined;
  /** The end of the output of the last process that has ended. */
  lastOutput = "";
  onMemory: (use: MemoryUse) => void = () => {};
  readonly #owner: ServerOwner;
  #process: NemesisChild<ServerMessage, ServerOrder> | undefined;
  #isEnding = false;

  static async create(name: string, etcdPorts: readonly number[], owner: ServerOwner): Promise<Server> {
    const [tcp = 0, http = 0, admin = 0, snapshots = 0] = await freePorts(4);
    const links = {
      members: await TcpProxy.start(tcp),
      clients: [await TcpProxy.start(tcp), await TcpProxy.start(tcp)],
      http: await TcpProxy.start(http),
      etcd: await Promise.all(etcdPorts.map((port) => TcpProxy.start(port))),
    };
    return new Server(name, { tcp, http, admin, snapshots }, links, owner);
  }

  private constructor(name: string, ports: Server["ports"], links: ServerLinks, owner: ServerOwner) {
    this.name = name;
    this.ports = ports;
    this.links = links;
    this.#owner = owner;
  }

  /** The links of all callers of this server. */
  get inbound(): readonly TcpProxy[] {
    return [this.links.members, this.links.http, ...this.links.clients];
  }

  get isDown(): boolean {
    return this.#process === undefined;
  }

  /** Starts a process unless one exists. It does not wait until the server is ready. */
  start(environment: Readonly<Record<string, string>> = {}): void {
    if (this.#process !== undefined) return;
    this.#isEnding = false;
    this.mayFailWith = undefined;
    const child: NemesisChild<ServerMessage, ServerOrder> = new NemesisChild({
      script: this.#owner.releases[this.release].script,
      settings: this.#owner.settingsOf(this),
      log: `${this.#owner.directory}/server-${this.name}.log`,
      environment,
      received: (message) => {
        if (message.type === "memory") this.onMemory(message);
        else if (message.type === "trouble") this.#owner.trouble(`server ${this.name}: ${message.text}`);
      },
      ended: (how) => {
        this.#process = undefined;
        this.lastOutput = child.outputTail;
        // A process that is still loading its modules has no handler for SIGTERM yet.
        if (this.#isEnding && ["SIGKILL", "SIGTERM", "exit code 0"].includes(how)) return;
        if (this.mayFailWith !== undefined && child.outputTail.includes(this.mayFailWith)) return;
        this.#owner.trouble(`server ${this.name} has ended with ${how}: ${child.outputTail}`);
      },
    });
    this.#process = child;
  }

  /**
   * Starts a second process on this server's directory, and returns its error. If the process serves instead, it is
   * killed after `meanwhile`.
   */
  startRival(meanwhile: () => Promise<void> = async () => {}): Promise<string> {
    const settings = this.#owner.settingsOf(this);
    const apart = { ADDRESS: "tcp://127.0.0.1:0", HTTP_ADDRESS: "http://127.0.0.1:0", ADMIN_ADDRESS: "off" };
    return new Promise((resolve) => {
      const rival: NemesisChild<ServerMessage, ServerOrder> = new NemesisChild({
        script: this.#owner.releases[this.release].script,
        settings: { ...settings, variables: { ...settings.variables, ...apart, BACKUP_TO: "off", MUST_EXIST: "" } },
        log: `${this.#owner.directory}/rival.log`,
        received({ type }) {
          if (type === "serving") void meanwhile().finally(() => rival.signal("SIGKILL"));
        },
        ended: (how) => resolve(how === "SIGKILL" ? "it serves" : (rival.outputTail.split("\n").at(-1) ?? "")),
      });
    });
  }

  async end(signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    const child = this.#process;
    this.#isEnding = true;
    child?.signal(signal);
    child?.signal("SIGCONT");
    const hang = setTimeout(() => {
      this.#owner.trouble(`server ${this.name} has not stopped within ${STOP_TIMEOUT_MS} ms`);
      child?.signal("SIGKILL");
    }, STOP_TIMEOUT_MS);
    await child?.exited;
    clearTimeout(hang);
  }

  /** Lets the present process kill itself. */
  expectKill(): void {
    this.#isEnding = true;
  }

  pause(): void {
    this.#process?.signal("SIGSTOP");
  }

  resume(): void {
    this.#process?.signal("SIGCONT");
  }

  order(order: ServerOrder): void {
    this.#process?.order(order);
  }
}

/** Far longer than all time limits of a shutdown together. */
const STOP_TIMEOUT_MS = 90_000;
