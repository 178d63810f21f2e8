/** Writes the changes to PostgreSQL, which `PGHOST`, `PGPORT`, `PGUSER`, `PGPASSWORD` and `PGDATABASE` name. */
import { PostgresClient } from "../postgresql/client.ts";
import type { AppOptions } from "./generated/server.ts";

const {
  PGHOST = "127.0.0.1",
  PGPORT = "5432",
  PGUSER = "postgres",
  PGPASSWORD = "",
  PGDATABASE = PGUSER,
} = process.env;
const database = new PostgresClient({
  host: PGHOST,
  port: Number(PGPORT),
  user: PGUSER,
  password: PGPASSWORD,
  database: PGDATABASE,
});

export const worker: AppOptions = {
  jobs: {
    async Export({ changes }) {
      await database.query("SELECT apply_changes($1)", [JSON.stringify(changes)]);
    },
  },
};
