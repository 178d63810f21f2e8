import { authenticate, type Credentials } from "./authentication.ts";
import { encodeFrontendMessage, encodeOpeningMessage } from "./generated/codec.ts";
import type { FrontendMessage } from "./generated/messages.ts";
import { MessageSocket } from "./message-socket.ts";
import { PostgresError } from "./postgres-error.ts";

export interface PostgresOptions extends Credentials {
  readonly host: string;
  readonly port: number;
  readonly database: string;
}

/** A row by the names of its columns. Values are as PostgreSQL shows them to people. */
export type Row = Readonly<Record<string, string | null>>;

export interface QueryResult {
  readonly rows: readonly Row[];
  /** What the server has done, such as `INSERT 0 3`. */
  readonly command: string;
}

/** Runs one query after the other. It connects for the first one, and again if the connection is lost. */
export class PostgresClient {
  readonly #options: PostgresOptions;
  #socket: MessageSocket | undefined;
  /** Settles when the queries so far are done. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: PostgresOptions) {
    this.#options = options;
  }

  /**
   * Runs a statement with its parameters `$1`, `$2`, … Rejects with a `PostgresError` if the server refuses it. After a `ConnectionError`
   * nobody knows whether it has run.
   */
  query(text: string, parameters: readonly (string | null)[] = []): Promise<QueryResult> {
    const result = this.#last.then(async () => {
      if (this.#socket?.isOpen !== true) this.#socket = await openSession(this.#options);
      return runQuery(this.#socket, text, parameters);
    });
    this.#last = result.catch(() => {});
    return result;
  }

  async close(): Promise<void> {
    await this.#last;
    await this.#socket?.close(terminate);
  }
}

const terminate = encodeFrontendMessage({ type: "Terminate" });

async function openSession({ host, port, database, ...credentials }: PostgresOptions): Promise<MessageSocket> {
  const socket = await MessageSocket.open(host, port);
  const settings = { user: credentials.user, database, client_encoding: "UTF8" };
  const parameters = Object.entries(settings).map(([name, value]) => ({ name, value }));
  try {
    socket.send(encodeOpeningMessage({ type: "StartupMessage", minorVersion: 0, parameters }));
    await authenticate(socket, credentials);
    await collect(socket);
    return socket;
  } catch (error) {
    await socket.close(terminate);
    throw error;
  }
}

async function runQuery(
  socket: MessageSocket,
  text: string,
  parameters: readonly (string | null)[],
): Promise<QueryResult> {
  const values = parameters.map((value) => (value === null ? null : new TextEncoder().encode(value)));
  const unnamed = { portal: "", statement: "" };
  const messages: readonly FrontendMessage[] = [
    { type: "Parse", statement: "", query: text, parameterTypes: [] },
    { type: "Bind", ...unnamed, parameterFormats: [], parameters: values, resultFormats: [] },
    { type: "Describe", target: "Portal", name: "" },
    { type: "Execute", portal: "", rowsMax: 0 },
    { type: "Sync" },
  ];
  socket.send(...messages.map((message) => encodeFrontendMessage(message)));
  return collect(socket);
}

/** Reads up to the message that says that the server waits for the next query. */
async function collect(socket: MessageSocket): Promise<QueryResult> {
  const rows: Row[] = [];
  let columns: readonly string[] = [];
  let command = "";
  let error: PostgresError | undefined;
  for (;;) {
    const message = await socket.next().catch((lost: unknown) => {
      throw error ?? lost; // Before it ends a connection, the server says why.
    });
    switch (message.type) {
      case "RowDescription":
        columns = message.fields.map(({ name }) => name);
        break;
      case "DataRow":
        rows.push(rowOf(columns, message.columns));
        break;
      case "CommandComplete":
        command = message.commandTag;
        break;
      case "ErrorResponse":
        error = new PostgresError(message.fields);
        break;
      case "ReadyForQuery":
        if (error !== undefined) throw error;
        return { rows, command };
      default: // Settings, notices and confirmations.
    }
  }
}

function rowOf(columns: readonly string[], values: readonly (Uint8Array | null)[]): Row {
  const text = (value: Uint8Array | null | undefined) => (value ? new TextDecoder().decode(value) : null);
  return Object.fromEntries(columns.map((name, index) => [name, text(values[index])]));
}
