/** `npm run bench -- sessions` measures a server with many sessions. See bench/README.md. */
import { readOptions } from "./options.ts";
import { report } from "./report.ts";
import { measureScale } from "./sessions/scale.ts";
import type { ScaleMeasurements } from "./show/sessions.ts";
import { killPeersAtExit } from "./transport/process.ts";

const { quick, sessions = quick ? "1000" : "10000" } = readOptions({
  sessions: "other numbers of sessions than 10000",
});
killPeersAtExit();
const rows: ScaleMeasurements[] = [];
for (const count of sessions.split(",").map(asCount)) rows.push(await measureScale(count, quick ? 200 : 1_200));
report("sessions", { rows });

function asCount(text: string): number {
  const count = Number(text);
  if (Number.isInteger(count) && count >= 1 && count <= 90_000) return count;
  throw new Error(`"${text}" is no number of sessions: use whole numbers from 1 to 90000`);
}
