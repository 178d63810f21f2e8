/** Runs a member whose command `Mark` throws its text. The query `Look` lists the texts of all runs in this process. */
import { runService } from "hawser/run";
import { service } from "hawser/service";
import { api } from "./generated/http.ts";
import { definition } from "./generated/service.ts";

const runs: string[] = [];
const zero = () => ({ type: "Number", value: 0 }) as const;
const stateMachine = service(definition, {
  commands: {
    Mark({ name, text }) {
      runs.push(text);
      throw name === "bug" ? new TypeError(text) : new Error(text);
    },
    Add: zero,
    Remind: zero,
    Forget: zero,
    Order: zero,
    Cancel: zero,
    Break: zero,
  },
  queries: { Look: () => ({ type: "Rows", items: [], labels: [], events: runs }) },
  timers: { reminder() {} },
  work: { Ship: { done() {}, failed() {} } },
  versionChanged() {},
});
await runService({ stateMachine, api, user: ({ token }) => token });
