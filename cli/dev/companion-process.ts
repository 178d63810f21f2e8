/** The process in which `hawser dev` runs a module of `--run`. */
import { once } from "node:events";
import { resolve } from "node:path";
import { loaderOf, watchParent } from "./load-program.ts";
import type { Program } from "./program.ts";

watchParent();
const [program] = (await once(process, "message")) as [Program];
// Windows has no signal for a clean stop, so this calls the handlers itself.
process.once("disconnect", () => process.emit("SIGTERM", "SIGTERM") || process.exit(0));
process.channel?.unref();
process.argv = [process.execPath, resolve(program.entry)];
process.setSourceMapsEnabled(true);
await loaderOf(program)(program.entry);
