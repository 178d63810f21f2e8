import { type Handlers, type Service, service } from "./generated/server.ts";

export function post(more: Pick<Handlers, "tenantOf"> = {}): Service {
  return service({
    ...more,
    caller: (claims, { owner = "", tables }) => (tables.bans.has(owner) ? undefined : claims),
    allow: {
      Send: () => true,
      Read: () => true,
      Ban: ({ role }) => role === "User",
      Deliver: ({ role }) => role === "System",
    },
    commands: {
      Send({ text, timeoutMs = 3_600_000 }, { tables, jobs, session, caller, id }) {
        tables.letters.put({ text, by: `${session.owner} as ${caller.role}` });
        jobs.add({ type: "Deliver", text }, { timeoutMs });
        return { id };
      },
      Ban({ owner, isOn }, { tables }) {
        if (isOn) tables.bans.put({ owner });
        else tables.bans.delete(owner);
      },
    },
    jobs: {
      Deliver: {
        retryAfterMs: 1,
        done: ({ text }, { receipt }, { tables }) => void tables.letters.patch(text, { receipt }),
      },
    },
    queries: { Read: ({ text }, { tables }) => ({ ...tables.letters.get(text) }) },
  });
}
