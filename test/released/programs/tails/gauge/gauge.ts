import type { Program } from "../program.ts";
import { clientCodec } from "./generated/codec.ts";
import { type Service, service } from "./generated/server.ts";

export const gauge: Program = {
  options: () => ({ stateMachine: gaugeService() }),
  codecOf: () => clientCodec(),
  tables: ["ratios"],
};

function gaugeService(): Service {
  return service({
    commands: {
      Divide({ dividend, divisor }, { id, tables, jobs }) {
        tables.ratios.put({ id, value: dividend / divisor });
        return { id, workId: jobs.add({ type: "Plot", id }) };
      },
    },
    jobs: { Plot: {} },
  });
}
