/** Runs a member of the service `library`. Its settings come from the environment. */
import { runService } from "hawser/run";
import { library } from "./library.ts";

await runService(library.options());
