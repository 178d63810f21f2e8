import { startAdminEndpoint } from "hawser/admin";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { service } from "hawser/service";

// Serves the club from its generated files, and prints the address of its admin endpoint.

const [generated, directory = "", operatorToken] = process.argv.slice(2);
const { definition } = await import(`${generated}/service.ts`);
const stateMachine = service(definition, {
  commands: { Run: () => ({ type: "Done" }) },
  queries: { Read: () => ({ type: "Seen", n: 0 }) },
  timers: { tick() {} },
  work: { Mail: { done() {}, failed() {} } },
});
const engine = lmdbEngine({ directory });
const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine, onReport() {} });
console.log((await startAdminEndpoint({ server, operatorToken })).address);
process.stdin.on("end", () => void server.stop()).resume();
