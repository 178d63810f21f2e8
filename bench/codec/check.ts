import { isDeepStrictEqual } from "node:util";
import type { Family } from "./library.ts";
import { type LibraryName, libraries } from "./load-library.ts";
import { cases, everyMessage, type FamilyMessage } from "./messages.ts";
import { messageOf } from "./plain.ts";

/** Fails unless a library returns every message and every case unchanged. */
export async function checkLibrary(name: LibraryName): Promise<void> {
  const { client, server, batch } = await libraries[name]();
  const checkMessage = (each: FamilyMessage): void =>
    each.family === "client" ? check(name, client, each.message) : check(name, server, each.message);
  for (const each of [...cases, ...everyMessage(() => 0.5)]) {
    if (each.family === "batch") check(name, batch, each.requests);
    else if (each.family === "mixed") each.messages.forEach(checkMessage);
    else checkMessage(each);
  }
}

function check<Message extends object>(name: LibraryName, family: Family<Message>, message: Message): void {
  const frame = Buffer.from(family.encode(family.prepare(message)));
  const decoded = normal(family.restore(family.decode(frame) as never));
  if (isDeepStrictEqual(decoded, normal(message), { skipPrototype: true })) return;
  console.error({ sent: message, decoded });
  throw new Error(`${name} does not bring this message back as it was`);
}

/** Removes fields that are `undefined`, because they mean the same as missing fields. */
function normal(value: object): unknown {
  if (Array.isArray(value)) return value.map(normal);
  return messageOf((value as { readonly type: string }).type, value);
}
