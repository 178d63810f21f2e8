import { type Service, service } from "../seats/generated/server.ts";

/** The service of `examples/seats`. Members in one process each need their own. */
export function seats(): Service {
  return service({
    commands: {
      Hold({ seat, user }, { tables, timers, atUnixMs }) {
        if (tables.holds.has(seat)) return { type: "SeatTaken" };
        tables.holds.put({ seat, user });
        timers.holdEnds.set(seat, atUnixMs + 60_000);
        return { until: atUnixMs + 60_000 };
      },
    },
    timers: { holdEnds: (seat, { tables }) => tables.holds.delete(seat) },
    queries: { GetHolds: (_, { tables }) => ({ holds: tables.holds.range({ limit: 10_000 }) }) },
  });
}
