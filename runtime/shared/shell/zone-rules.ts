import type { ZoneData } from "../../protocol/member/member-events.ts";

/** The time zone data of this process. Only a leader reads it, and writes what it has read into the log. */
export const ownZones: ZoneData = { release: process.versions["tz"] ?? "", rulesOf };

function rulesOf(zone: string, nowUnixMs: number): ReturnType<ZoneData["rulesOf"]> {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat("en-US", { timeZone: zone, timeZoneName: "longOffset" });
  } catch {
    return undefined;
  }
  const offsetAt = (unixMs: number) => {
    const [, sign, hours = 0, minutes = 0, seconds = 0] = OFFSET.exec(format.format(unixMs)) ?? [];
    return (sign === "+" ? 1 : -1) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) || 0;
  };
  const start = Math.floor(nowUnixMs / STEP_MS - 2) * STEP_MS;
  const until = start + STEPS * STEP_MS;
  let last = { from: start, offsetSeconds: offsetAt(start) };
  const periods = [last];
  for (let end = start + STEP_MS; end <= until; end += STEP_MS) {
    if (offsetAt(end) === last.offsetSeconds) continue;
    let [low, high] = [end - STEP_MS, end];
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (offsetAt(middle) === last.offsetSeconds) low = middle;
      else high = middle;
    }
    last = { from: high, offsetSeconds: offsetAt(high) };
    periods.push(last);
  }
  return { periods, until, release: ownZones.release };
}

const OFFSET = /GMT([+\u2212-])(\d+):(\d+)(?::(\d+))?/;
/** `Intl` does not list the changes of a zone, so they are searched for. No zone changes twice within this time. */
const STEP_MS = 3 * 86_400_000;
/** Twenty years. */
const STEPS = 2_435;
