import { test } from "vitest";
import {
  type Ability,
  type ClientOptions,
  type Kind,
  kinds,
  type Place,
  reporter,
  type ServerOptions,
} from "./connections.ts";
import type { ClientClient, ClientHandlers } from "./generated/shelf/calls.ts";
import { shelf } from "./shelf.ts";

/** Runs a case on each kind of connection that has the abilities. `connections.ts` says why the others lack them. */
export function testKinds(name: string, needs: readonly Ability[], run: (kind: Kind) => Promise<void>): void {
  const able = Object.entries<Kind>(kinds).filter(([, { lacks }]) => needs.every((need) => !(need in lacks)));
  test.each(able)(`%s: ${name}`, (_, kind) => run(kind));
}

interface Started {
  readonly place: Place;
  readonly server: Awaited<ReturnType<Place["serve"]>>;
  readonly reports: ReturnType<typeof reporter>["reports"];
  readonly client: ClientClient;
}

export async function start(
  kind: Kind,
  handlers: Partial<ClientHandlers>,
  options: ServerOptions = {},
  clientOptions: ClientOptions = {},
): Promise<Started> {
  const place = await kind.place();
  const { reports, onError } = reporter();
  const server = await place.serve({ ...shelf, ...handlers }, { onError, ...options });
  return { place, server, reports, client: place.dial({ onError, ...clientOptions }) };
}

export const noData: Uint8Array = new Uint8Array();

export function numbers(length: number): string[] {
  return Array.from({ length }, (_, index) => String(index));
}

export async function keysOf(answers: AsyncIterable<object>): Promise<unknown[]> {
  const keys = [];
  for await (const answer of answers) keys.push(Reflect.get(answer, "key"));
  return keys;
}
