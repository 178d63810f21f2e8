import { run, service } from "./generated/server.ts";

const seats = service({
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
await run(seats);
