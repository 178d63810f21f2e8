/** The process in which `hawser dev` runs a module of `--run`. */
import { once } from "node:events";
import { register } from "node:module";
import { resolve } from "node:path";
import { loaderOf, siblingModule } from "./load-program.ts";
import { SILENCE_MAX_MS } from "./loop-core.ts";
import type { Program } from "./program.ts";

register(siblingModule("orphan-watch"), { data: { parent: process.ppid, graceMs: SILENCE_MAX_MS } });
const [program] = (await once(process, "message")) as [Program];
// Windows has no signal for a clean stop, so this calls the handlers itself.
process.once("disconnect", () => process.emit("SIGTERM", "SIGTERM") || process.exit(0));
process.channel?.unref();
process.argv = [process.execPath, resolve(program.entry)];
process.setSourceMapsEnabled(true);
await loaderOf(program)(program.entry);
