/** Like `programs/stock/stock-member.child.ts`, but the version VERSION has system tables. */
import { runService } from "hawser/run";
import { limits } from "hawser/server";
import { smallLimits } from "./programs/stock/busy-day.ts";
import { stock } from "./programs/stock/stock.ts";
import { switchedStock } from "./switched-stock.ts";

const version = Number(process.env["VERSION"]);
const { definition, api } = await switchedStock(version);
Object.assign(limits, smallLimits);
await runService({ stateMachine: stock(version, undefined, definition), api, user: ({ token }) => token });
