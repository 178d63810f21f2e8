/** How the client reaches the server. `npm run dev` needs no keys; README.md makes those for `npm start`. */
import type { ConnectOptions } from "hawser";
import { readKeyPair, readPublicKey } from "hawser/keys";

export const address: string = process.env["ADDRESS"] ?? "tcp://127.0.0.1:7000";

export function credentials(): Pick<ConnectOptions, "curve"> {
  const { CLIENT_KEY, SERVER_KEY } = process.env;
  if (!CLIENT_KEY && !SERVER_KEY) return {};
  if (!CLIENT_KEY || !SERVER_KEY) throw new Error("set both CLIENT_KEY and SERVER_KEY, or neither");
  return { curve: { keys: readKeyPair(CLIENT_KEY), serverKey: readPublicKey(SERVER_KEY) } };
}
