/** `npm start` runs the server until Ctrl+C or SIGTERM. `npm start -- --help` lists its settings. */
// The generated code must load before libraries that store `Date` or a random function.
import "./generated/server.ts";
import { app } from "./app.ts";
import { run } from "./generated/server.ts";
import { warehouse } from "./warehouse.ts";

await run(warehouse(), {
  ...app,
  // Only `npm run dev` gives a role to callers without a token or a key.
  devClaims: { role: "Admin" },
});
