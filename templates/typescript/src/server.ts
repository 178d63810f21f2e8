/** `npm start` runs the server until Ctrl+C or SIGTERM. `npm start -- --help` lists its settings. */
import { runService } from "hawser";
import { api } from "./generated/http.ts";
import { warehouse } from "./warehouse.ts";

await runService({ stateMachine: warehouse(), api });
