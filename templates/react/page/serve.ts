/** Serves the page during `npm run dev`, which gives it the server's address. PAGE_PORT chooses its port. */
import { createServer } from "vite";

process.env["VITE_SERVICE_URL"] = process.env["HTTP_ADDRESS"];
const vite = await createServer({ root: "page", server: { port: Number(process.env["PAGE_PORT"] ?? 5173) } });
await vite.listen();
console.log(`  page     ${vite.resolvedUrls?.local[0]}`);
