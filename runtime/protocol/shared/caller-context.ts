import { RecentMap } from "../collections/recent-map.ts";

/**
 * The field `caller` of the protocol and the log. It is an owner, or `with CLAIMS OWNER`. No owner begins like
 * that: a key has no space, and a user begins with `user `. `CLAIMS` is a text without spaces that only the state machine reads.
 */
export function callerText(owner: string | undefined, claims: string | undefined): string {
  return claims === undefined ? (owner ?? "") : `${WITH}${claims} ${owner ?? ""}`;
}

type CallerParts = { readonly owner: string | undefined; readonly claims?: string };

export function callerParts(text: string): CallerParts {
  if (!text.startsWith(WITH)) return { owner: text || undefined };
  const known = recentParts.get(text);
  if (known !== undefined) return known;
  const end = text.indexOf(" ", WITH.length);
  const parts = { owner: text.slice(end + 1) || undefined, claims: text.slice(WITH.length, end) };
  recentParts.set(text, parts);
  return parts;
}

/** Each rule looks its claims up by their text, and V8 hashes a new text anew. */
const recentParts = /* @__PURE__ */ new RecentMap<string, CallerParts>(4_096);

/** The field is a `string<u8>`. */
export const callerBytesMax = 255;

const WITH = "with ";

/** The quota account of a tenant, or of a group that `shareOf` names. */
export function groupAccount(name: string): string {
  return `share ${name}`;
}
