/**
 * Writes the changes to PostgreSQL, which `PGHOST`, `PGPORT`, `PGUSER`, `PGPASSWORD` and `PGDATABASE` name.
 *
 *     npm run example -- examples/export/worker.ts SERVER_ADDRESS
 */
import { connect } from "hawser";
import { PostgresClient } from "../postgresql/client.ts";
import { clientCodec } from "./generated/codec.ts";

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

const worker = await connect({
  members: { "node-1": address },
  codec: clientCodec(),
  renewSession: true,
  work: {
    async Export({ changes }) {
      await database.query("SELECT apply_changes($1)", [JSON.stringify(changes)]);
      return { type: "Exported" };
    },
  },
});
for (const signal of ["SIGINT", "SIGTERM"])
  process.once(signal, () => void worker.drain().then(() => database.close()));
