import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import type { Wanted } from "./history/restore-plan.ts";

/** The flags that choose a state of an archive. */
export interface StateChoice {
  readonly at?: string | undefined;
  readonly "accept-end"?: boolean | undefined;
  readonly chain?: string | undefined;
}

/** Throws `InvalidArgumentError`. */
export function wantedBy(choice: StateChoice): Wanted {
  return { ...wantedAt(choice.at), chain: choice.chain, acceptsEnd: choice["accept-end"] };
}

/** A time must name its zone, because a wrong guess would restore a state that is hours away. */
function wantedAt(text: string | undefined): Wanted {
  if (text === undefined) return {};
  if (/^\d{1,15}$/.test(text)) return { index: Number(text) };
  const [, date, time, zone = ""] =
    /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|UTC|[+-]\d\d(?::?\d\d)?)$/i.exec(text) ?? [];
  const offset = /\d/.test(zone) ? zone.padEnd(5, "0") : "Z";
  const atUnixMs = Date.parse(`${date}T${time}${offset}`);
  // `Date.parse` takes the 30th of February for a day in March.
  if (!Number.isNaN(atUnixMs) && new Date(`${date}`).toJSON().startsWith(`${date}`)) return { atUnixMs };
  throw new InvalidArgumentError(
    `--at is ${JSON.stringify(text)}, it must be an entry, or a time with a zone such as 2026-01-01T12:00:00Z`,
  );
}
