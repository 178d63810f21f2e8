/**
 * An e-mail address that is unique in any letter case. A unique index compares texts exactly, so `mailKey` stores one
 * spelling of the address, and `mail` keeps what the user has typed. Commands run one at a time, so nobody can take an
 * address between the check and the `put`.
 *
 * - `changed` sets `mailKey`, whoever has written the row. Give an import an empty column `mailKey`; without that
 *   column it could add rows, but replace none.
 * - Use `toLowerCase`, because `toLocaleLowerCase` depends on the machine.
 * - For one address in each tenant, write `unique: [tenant, mailKey]`.
 * - If the table has rows already, fill the field in a migration, which fails if two rows have the same address.
 */
import { type Service, service } from "./generated/server.ts";

const keyOf = (mail: string) => mail.trim().toLowerCase().normalize("NFC");

export function people(): Service {
  return service({
    commands: {
      Save({ id, mail }, { tables }) {
        const owner = tables.users.byMail.get(keyOf(mail));
        if (owner !== undefined && owner.id !== id) return { type: "Taken" };
        tables.users.put({ id, mail });
        return {};
      },
    },
    queries: {
      Find({ mail }, { tables }) {
        const user = tables.users.byMail.get(keyOf(mail));
        return user === undefined ? { type: "NotFound" } : { id: user.id, mail: user.mail };
      },
    },
    changed: {
      users({ after }, { tables }) {
        if (after !== undefined && after.mailKey !== keyOf(after.mail))
          tables.users.patch(after.id, { mailKey: keyOf(after.mail) });
      },
    },
  });
}
