import type { Program } from "../program.ts";
import { clientCodec } from "./generated/codec.ts";
import { type Service, service } from "./generated/server.ts";

export const kiosk: Program = {
  options: () => ({ stateMachine: kioskService() }),
  codecOf: (release) => clientCodec(release as 1 | 2),
  tables: ["sales"],
};

function kioskService(): Service {
  return service(
    {
      commands: {
        Sell({ euros }, { id, tables }) {
          tables.sales.put({ id, cents: euros * 100 });
          return { id };
        },
      },
      migrations: { parsePrices: ({ id, price }) => ({ id, cents: Math.round(Number(price) * 100) }) },
    },
    { upgrade: "manual" },
  );
}
