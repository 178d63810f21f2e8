/** Prints the surface of a server. */
import { surfaceOfServer } from "./surface.ts";

console.log(JSON.stringify(await surfaceOfServer()));
