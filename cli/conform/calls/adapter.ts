import type { CommandOutput } from "../../command.ts";
import { type AdapterCommand, AdapterProcess } from "../adapter-process.ts";
import { AdapterError } from "../answers.ts";
import { isJsonObject, shortened } from "../differences.ts";

/** A command for an adapter. docs/reference/calls.md says which fields each action has. */
export interface AdapterAction {
  readonly action: string;
  readonly family?: string;
  readonly link?: LinkName;
  readonly address?: string | undefined;
  readonly options?: AdapterOptions;
  readonly call?: number | undefined;
  readonly hex?: string;
  readonly count?: number;
  readonly timeoutMs?: number | undefined;
  readonly keepsId?: boolean;
}

export interface AdapterOptions {
  readonly onConnect?: string;
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly [name: string]: boolean | number | string | undefined;
}

export interface AdapterEvent {
  readonly event: string;
  readonly call?: number | undefined;
  readonly hex?: string;
  readonly code?: string | undefined;
  readonly outcome?: string | undefined;
  readonly version?: number;
  readonly address?: string | undefined;
  readonly count?: number;
}

/** A client or a server that follows commands. */
export interface Adapter {
  /** Ends or throws when the adapter has stopped. */
  readonly events: AsyncIterable<AdapterEvent>;
  send(action: AdapterAction): void;
  /** Throws AdapterError if the adapter does not stop cleanly. */
  finish(): Promise<void>;
  kill(): void;
}

export type LinkName = "tcp" | "zeromq";

export async function startAdapter(command: AdapterCommand, output: CommandOutput): Promise<Adapter> {
  const child = await AdapterProcess.start(command, output);
  return {
    events: eventsOf(child),
    send: (action) => child.send(JSON.stringify(action)),
    finish: () => child.awaitExit(),
    kill: () => child.kill(),
  };
}

async function* eventsOf(child: AdapterProcess): AsyncGenerator<AdapterEvent> {
  for (;;) yield parseEvent(await child.nextLine());
}

export function parseEvent(line: string): AdapterEvent {
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch (cause) {
    throw new AdapterError(`the event is not one line of JSON: ${shortened(line)}`, { cause });
  }
  if (!isJsonObject(json) || typeof json["event"] !== "string")
    throw new AdapterError(`the line has no "event": ${shortened(line)}`);
  // Many JSON libraries write null for the unset fields of a struct.
  return { ...Object.fromEntries(Object.entries(json).filter(([, value]) => value !== null)), event: json["event"] };
}
