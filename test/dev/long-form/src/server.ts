/** `npm start` runs the server until Ctrl+C or SIGTERM. `npm start -- --help` lists its settings. */
import { runService } from "hawser";
import { api } from "./generated/http.ts";
import { warehouse } from "./warehouse.ts";

await runService({
  stateMachine: warehouse(),
  api,
  // For JSON callers whose path names no version, as /commands/v1/Add does.
  jsonVersion: 1,
  // Only `npm run dev` gives a role to callers without a token or a key.
  devClaims: { role: "Admin" },
});
