import { webSocket } from "../../runtime/transport/websocket/client.ts";
import { ClientEnd } from "../support/ends.ts";

/** Connects with the platform's socket to each [ADDRESS, TOKEN] of a JSON array, and prints the reasons of the losses. */
const reasons: string[] = [];
for (const [address, token] of JSON.parse(process.argv[2] ?? "") as [string, string][]) {
  reasons.push(await new ClientEnd(webSocket({ token }), address).lost.next());
}
console.log(JSON.stringify(reasons));
