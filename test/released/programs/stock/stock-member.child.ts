/** Runs a member of the service `stock`, whose settings come from the environment. VERSION is the newest that its code has. */
import { runService } from "hawser/run";
import { limits } from "hawser/server";
import { smallLimits } from "./busy-day.ts";
import { api } from "./generated/http.ts";
import { stock } from "./stock.ts";

Object.assign(limits, smallLimits);
await runService({ stateMachine: stock(Number(process.env["VERSION"])), api, user: ({ token }) => token });
