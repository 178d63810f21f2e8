/** Runs the program in Node, Bun or Deno: `ADDRESS NAME CRASHES`. */
import { writeThroughCrashes } from "./program.ts";

const [address = "", name = "", crashes = ""] = process.argv.slice(2);
const story = JSON.stringify(await writeThroughCrashes(address, name, Number(crashes)));
// An exit at once would cut off a part that is still in the pipe.
process.stdout.write(story, () => process.exit());
