/**
 * Writes the changes to PostgreSQL, which `PGHOST`, `PGPORT`, `PGUSER`, `PGPASSWORD` and `PGDATABASE` name.
 *
 *     npm run example -- examples/export/worker.ts SERVER_ADDRESS
 */
import { PostgresClient } from "../postgresql/client.ts";
import { connect } from "./generated/client.ts";

const [address = "tcp://127.0.0.1:7000"] = process.argv.slice(2);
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

const worker = await connect(address, {
  jobs: {
    async Export({ changes }) {
      await database.query("SELECT apply_changes($1)", [JSON.stringify(changes)]);
    },
  },
});
for (const signal of ["SIGINT", "SIGTERM"])
  process.once(signal, () => void worker.$client.drain().then(() => database.close()));
