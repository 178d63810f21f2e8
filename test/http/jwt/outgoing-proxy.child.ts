/** Checks one token with the keys at a URL, and prints the user and the log. The environment has the proxy and the authority. */
import { jwtUsers } from "../../../runtime/run/jwt-users.ts";
import { limits } from "../../../runtime/run/limits.ts";

const [keys, token = "", timeoutMs] = process.argv.slice(2);
Object.assign(limits, { jwtKeysTimeoutMs: Number(timeoutMs) });
const log: object[] = [];
const write = (fields: object) => void log.push(fields);
const logger = { debug() {}, info() {}, warn: write, error: write };
const jwts = await jwtUsers({ keys, issuer: "https://login.example.com", audience: "mirror", logger });
const user = await jwts.user({ token }).then((found) => found?.name, String);
jwts.stop();
const dispatcher: unknown = Reflect.get(globalThis, Symbol.for("undici.globalDispatcher.1"));
const isFetchChanged = dispatcher instanceof (await import("undici")).Agent;
// The process must end by itself, also after a proxy that never answers.
console.log(JSON.stringify({ user, log, isFetchChanged }));
