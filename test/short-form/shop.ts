import { expect, onTestFinished } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";

/** A shop whose second release has cents in place of euros, and whose third splits the buyer's name. */
export function shopSchema(release: number): string {
  const money = release === 1 ? "euros: number" : "cents: { type: int, range: 0.., from: euros, via: toCents }";
  const part = "{ type: string, from: name, via: splitName }";
  return `service: shop
types:
  Buyer: { fields: { ${release < 3 ? "name: string" : `first: ${part}, last: ${part}`} } }
tables:
  orders:
    row: Order
    fields: { id: id, buyer: Buyer, ${money} }
    ${release === 1 ? "" : "indexes: { byCents: cents }"}
  totals: { fields: { id: id, ${money} } }
commands:
  Place: { args: { order: Order } }
  Tip: { args: { id: id, ${money} }, returns: { ${money} } }
queries:
  List: { returns: { orders: list<Order> } }
  Total: { args: { id: id }, returns: { ${money} } }
jobs:
  Charge: { args: { ${money} }, returns: { ${money} } }
`;
}

export const toCents: Untyped = {
  up: (euros: number) => Math.round(euros * 100),
  down: (cents: number) => cents / 100,
};

export const splitName: Untyped = {
  up: (name: string) => ({ first: name.split(" ")[0], last: name.split(" ").slice(1).join(" ") }),
  down: ({ first, last }: Untyped) => `${first} ${last}`.trim(),
};

/** The total 0 is that of the orders, and the total 1 is what workers have charged. */
export function shopHandlers(release: number, conversions: object = {}): Untyped {
  const money = release === 1 ? "euros" : "cents";
  const add = ({ totals }: Untyped, id: number, amount: number) =>
    totals.put({ id, [money]: (totals.get(id)?.[money] ?? 0) + amount });
  return {
    conversions: { ...(release > 1 && { toCents }), ...(release > 2 && { splitName }), ...conversions },
    commands: {
      Place({ order }: Untyped, { tables, jobs }: Untyped) {
        if (order.id === 13) throw new Error("no such luck");
        tables.orders.put(order);
        jobs.add({ type: "Charge", [money]: order[money] });
      },
      Tip: (tip: Untyped, { tables: { orders } }: Untyped) =>
        orders.patch(tip.id, { [money]: orders.get(tip.id)[money] + tip[money] }),
    },
    queries: {
      List: (_: Untyped, { tables: { orders } }: Untyped) => ({ orders: (orders.byCents ?? orders).range() }),
      Total: ({ id }: Untyped, { tables }: Untyped) => ({ [money]: tables.totals.get(id)?.[money] ?? 0 }),
    },
    changed: {
      orders: ({ before, after }: Untyped, { tables }: Untyped) =>
        add(tables, 0, (after?.[money] ?? 0) - (before?.[money] ?? 0)),
    },
    jobs: { Charge: { done: (_: Untyped, result: Untyped, { tables }: Untyped) => add(tables, 1, result[money]) } },
  };
}

const builds: Build[] = [];

export async function shopBuild(release: number): Promise<Build> {
  if (builds.length === 0) {
    const project = new Project("");
    for (const number of [1, 2, 3]) {
      project.rewrite(shopSchema(number));
      await project.release();
      builds[number] = await project.build();
    }
  }
  return builds[release] as Build;
}

export class Shop extends Deployment {
  /** A store of the first release, with one order and its waiting job. */
  static async open(euros = 19.99): Promise<Shop> {
    const shop = new Shop();
    await shop.run(1);
    await (await shop.client(1)).place({ order: { id: 1, buyer: { name: "Ann van Lee" }, euros } });
    return shop;
  }

  async run(release: number, conversions: object = {}, upgrade?: "manual"): Promise<void> {
    const { service, api } = await shopBuild(release);
    await this.deploy(service(shopHandlers(release, conversions), { upgrade }), { api });
    await expect.poll(() => this.server.status().isRewriting).toBeFalsy();
  }

  async client(release: number, options?: object): Promise<Untyped> {
    const client = await (await shopBuild(release)).connect(this.server.address, options);
    onTestFinished(() => client.$client.disconnect());
    return client;
  }

  async http(path: string, json: object = {}): Promise<[number, Untyped]> {
    const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(json) };
    const response = await fetch(this.url + path, post);
    return [response.status, await response.json()];
  }
}
