/** One user belongs to two tenants, and sends the same commands with the same keys in both. A token's role names its tenant. */
import { createHmac } from "node:crypto";
import type { Feature } from "../feature.ts";
import type { Done } from "../generated/world/messages.ts";
import { finding, now } from "../history.ts";
import { JWT } from "../testbed.ts";

const TENANTS = ["acme", "globex"];

interface Answer {
  readonly at: number;
  readonly serial: number;
  readonly tenant: number;
  /** The tenant for which the handler ran, and the id of that call. */
  answeredFor: number;
  id: number;
}

interface Seen {
  readonly answers: Answer[];
}

export const tenants: Feature<Seen> = {
  handlers: {
    tenantOf: ({ role }) => (TENANTS.includes(role) ? role : undefined),
    commands: {
      Whose: (_, { caller, id, index }) => ({ type: "Done", seq: id, index, n: TENANTS.indexOf(caller.role) }),
    },
  },
  nothingSeen: () => ({ answers: [] }),

  async start(world, { answers }) {
    let serial = 0;
    world.caller(600, async () => {
      serial += 1;
      const epoch = world.history.restores.length;
      const found: Answer[] = [];
      for (const tenant of [0, 1, 0, 1]) {
        const headers = { authorization: `Bearer ${tokenFor(tenant)}`, "idempotency-key": `whose-${serial}` };
        const options = { headers, timeoutMs: 3_000 };
        const { status, body } = await world.post<Done>(
          world.anyServer(),
          "ann",
          "/commands/Whose",
          { serial },
          options,
        );
        if (status === 200) found.push({ at: now(), serial, tenant, answeredFor: body.n, id: body.seq });
      }
      // A restore may lose a key.
      if (epoch === world.history.restores.length) answers.push(...found);
    });
  },

  summary: ({ answers }) => `tenants: ${answers.length} answers to keys that two tenants use`,

  checks: {
    "no tenant gets the answer of another": {
      find: ({ answers }) =>
        answers.filter(({ tenant, answeredFor }) => tenant !== answeredFor).map((one) => finding(one.at, "", one)),
      corrupt: ({ answers }) => Object.assign(answers[1]!, { answeredFor: 0 }),
    },
    "a tenant finds its own key again": {
      *find({ answers }) {
        const firsts = new Map<string, Answer>();
        for (const answer of answers) {
          const name = `${answer.serial} ${answer.tenant}`;
          const first = firsts.get(name) ?? answer;
          firsts.set(name, first);
          if (first.id !== answer.id) yield finding(answer.at, "", first, answer);
        }
      },
      corrupt: ({ answers }) => Object.assign(answers[2]!, { id: 3 }),
    },
  },

  example(example, { answers }) {
    for (const tenant of [0, 1, 0, 1])
      answers.push({ at: example.now, serial: 1, tenant, answeredFor: tenant, id: tenant + 1 });
  },
};

/** Returns a token that stays valid however the nemesis sets the clocks. */
function tokenFor(tenant: number): string {
  const claims = { sub: "tina", role: TENANTS[tenant], iss: JWT.issuer, aud: JWT.audience, exp: 2 ** 33 };
  const text = [{ alg: "HS256" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${text}.${createHmac("sha256", JWT.secret).update(text).digest("base64url")}`;
}
