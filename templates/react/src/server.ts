/** `npm start` runs the server until Ctrl+C or SIGTERM. `npm start -- --help` lists its settings. */
// The generated code must load before libraries that store `Date` or a random function.
import "./generated/server.ts";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import sirv from "sirv";
import { app } from "./app.ts";
import { run } from "./generated/server.ts";
import { warehouse } from "./warehouse.ts";

// The build puts the page beside the compiled server. Under `npm run dev`, Vite serves it instead.
const page = fileURLToPath(new URL("page", import.meta.url));

await run(warehouse(), {
  ...app,
  // Only `npm run dev` takes a name for a token, and gives a role to callers without a token or a key.
  devUser: ({ token }) => ({ name: decodeURIComponent(token) || "guest", claims: { role: "Admin" } }),
  devClaims: { role: "Admin" },
  onRequest: existsSync(page) ? sirv(page, { etag: true }) : undefined,
});
