import type { Client } from "hawser/client";
import { onTestFinished } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { Project, type Untyped } from "../support/short-project.ts";

/** A service with a list whose rows come, go and move. */
export const board = `service: board
tables:
  cards:
    row: Card
    fields: { id: id, lane: string, rank: int, text: string?, due: "null<0, u32>?" }
    indexes: { byRank: [lane, rank] }
commands:
  Apply: { args: { put: list<Card>?, remove: list<id>? } }
  Edit: { args: { id: id, rank: int?, text: string?, clearText: boolean? }, returns: { card: Card } }
queries:
  Get: { args: { id: id }, returns: { card: Card } }
  Count: { returns: { count: int } }
  List: { args: { lane: string, reverse: boolean?, every: int?, scanMax: int? }, pages: Card, refuses: Closed }
`;

export const boardHandlers = {
  commands: {
    Apply({ put = [], remove = [] }: Untyped, { tables }: Untyped): void {
      for (const card of put) tables.cards.put(card);
      for (const id of remove) tables.cards.delete(id);
    },
    Edit: ({ id, clearText, ...changes }: Untyped, { tables }: Untyped): Untyped => ({
      card: tables.cards.patch(id, { ...changes, ...(clearText && { text: null }) }),
    }),
  },
  queries: {
    Get({ id }: Untyped, { tables }: Untyped): Untyped {
      if (!tables.cards.has(id)) throw new Error("no such card");
      return { card: tables.cards.get(id) };
    },
    Count: (_: Untyped, { tables }: Untyped): Untyped => ({ count: tables.cards.size }),
    List(request: Untyped, { tables }: Untyped): Untyped {
      const { lane, reverse, every = 1, scanMax } = request;
      if (tables.cards.get(0)?.text === "closed") return { type: "Closed" };
      const filter = ({ id }: Untyped) => id % every === 0;
      return tables.cards.byRank.page(request, { prefix: [lane], reverse, filter, scanMax });
    },
  },
};

export interface Card {
  readonly id: number;
  readonly lane: string;
  readonly rank: number;
  readonly text?: string;
}

export function card(id: number, rank: number = id, lane = "a"): Card {
  return { id, lane, rank };
}

export interface Board {
  readonly project: Project;
  readonly deployment: Deployment;
  /** Starts the server again, with the project's present schema. */
  deploy(handlers?: object): Promise<void>;
  connect(options?: object): Promise<Untyped & { $client: Client }>;
}

export async function startBoard(): Promise<Board> {
  const project = await Project.released(board);
  const [deployment, first] = [new Deployment(), await project.build()];
  await deployment.deploy(first.service(boardHandlers), { api: first.api });
  return {
    project,
    deployment,
    async deploy(handlers = boardHandlers) {
      const build = await project.build();
      await deployment.deploy(build.service(handlers), { api: build.api });
    },
    async connect(options) {
      const client = await first.connect(deployment.server.address, options);
      onTestFinished(() => client.$client.disconnect());
      return client;
    },
  };
}
