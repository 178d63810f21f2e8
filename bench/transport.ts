/** `npm run bench -- transport` compares hawser's transports with bare TCP and WebSocket. See bench/README.md. */
import { readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import { measureEchoes } from "./transport/echo.ts";
import { measureHandshakes } from "./transport/handshakes.ts";
import { stackNames } from "./transport/load-stack.ts";
import { killPeersAtExit } from "./transport/process.ts";

const cells = [
  { payloadBytes: 64, inFlight: 1 },
  { payloadBytes: 64, inFlight: 64 },
  { payloadBytes: 8_192, inFlight: 64 },
];

const { rounds, roundMs } = readOptions().quick ? { rounds: 1, roundMs: 100 } : { rounds: 7, roundMs: 300 };
killPeersAtExit();
const echoes = await measureEchoes({ stacks: stackNames, cells, rounds, warmUpMs: 100, roundMs });
progress("new connections");
report("transport", { echoes, handshakes: await measureHandshakes(Math.min(rounds, 3), 4 * roundMs) });
