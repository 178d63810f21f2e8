/** The shelf as a program. SHELF_BUILD is the folder of its generated code. */
import { shelfHandlers } from "../shelf-handlers.ts";

const { run, service } = await import(`${process.env["SHELF_BUILD"]}/server.ts`);
await run(service(shelfHandlers));
