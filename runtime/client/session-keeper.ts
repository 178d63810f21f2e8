import type { CheckedConnectOptions } from "./options.ts";

/** Makes a client and connects it. */
export type OpenClient<Client> = (options: CheckedConnectOptions) => Promise<Client>;

/** Carries out `connect`, and chooses the session at that moment. The token in the options may be an old one. */
type SessionKeeper = <Client>(options: CheckedConnectOptions, open: OpenClient<Client>) => Promise<Client>;

/** The keeper that belongs to a function `saveSession`. `tabSession` adds them, so only pages that use it load one. */
export const sessionKeepers: WeakMap<object, SessionKeeper> = new WeakMap();
