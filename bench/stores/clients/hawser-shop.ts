/** Reads and TPC-B by hawser's client. */
import { connect } from "hawser/client";
import { clientCodec } from "../hawser/shop/generated/codec.ts";
import type { Catalog } from "../rows.ts";
import { type Place, range } from "../task.ts";
import type { Books, Holders, Scale } from "../tpcb.ts";
import { membersAt } from "./hawser.ts";

export async function hawserCatalog(place: Place): Promise<Catalog> {
  const admin = await connectTo(place);
  return {
    async connect() {
      const client = await connectTo(place);
      return {
        get: async (id) => (await client.query({ type: "GetItem", id })).item,
        list: async (from, limit) => (await client.query({ type: "ListItems", from, limit })).items,
        close: () => client.close(),
      };
    },
    put: (items) => Promise.all(items.map((item) => admin.submit({ type: "PutItem", item }))),
  };
}

export async function hawserBooks(place: Place, scale: Scale): Promise<Books> {
  const admin = await connectTo(place);
  const pagesOf = (name: Holders) => range(Math.ceil(scale[name] / PAGE_ROWS)).map((page) => page * PAGE_ROWS);
  for (const name of ["accounts", "tellers", "branches"] as const) {
    for (const from of pagesOf(name)) {
      await admin.submit({ type: "Open", holders: HOLDERS[name], count: Math.min(PAGE_ROWS, scale[name] - from) });
    }
  }
  return {
    async connect() {
      const client = await connectTo(place);
      return {
        book: async (account, teller, branch, delta) =>
          (await client.submit({ type: "Book", account, teller, branch, delta })).balance,
        close: () => client.close(),
      };
    },
    async balances(name) {
      const page = (from: number) =>
        admin.query({ type: "ListBalances", holders: HOLDERS[name], from, limit: PAGE_ROWS });
      return (await Promise.all(pagesOf(name).map(page))).flatMap(({ balances }) => balances);
    },
    history: () => admin.query({ type: "SumHistory" }),
  };
}

function connectTo(place: Place) {
  return connect({ members: membersAt(place.ports), codec });
}

const codec = clientCodec(1);
const HOLDERS = { accounts: "Accounts", tellers: "Tellers", branches: "Branches" } as const;
const PAGE_ROWS = 5_000;
