import type { Program } from "../program.ts";
import { clientCodec } from "./generated/codec.ts";
import { type Service, service } from "./generated/server.ts";

export const club: Program = {
  options: () => ({ stateMachine: clubService(), claims: () => ({ name: "anna" }) }),
  codecOf: (release) => clientCodec(release as 1 | 2),
  tables: ["members", "ranks"],
};

function clubService(): Service {
  return service(
    {
      allow: { Join: () => true },
      commands: {
        Join(_, { id, tables }) {
          tables.members.put({ id, rank: 0 });
          return { id };
        },
      },
      changed: {
        // `unfilledWithoutMigration` refuses this before the upgrade.
        members(_, { tables }) {
          for (const { id, rank } of tables.members.range({})) tables.ranks.put({ id, seen: rank });
        },
      },
      versionChanged(_, { tables }) {
        for (const { id } of tables.members.range({})) tables.members.put({ id, rank: 1 });
      },
    },
    { upgrade: "manual" },
  );
}
