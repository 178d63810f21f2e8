/** Runs the client's conversations where there is no test runner: `test/runtimes` bundles this file for each runtime. */
import { clientConversation } from "./client-conversation.ts";
import { runConversation } from "./conversation.ts";

Object.assign(globalThis, {
  replay: (texts: readonly string[]) => texts.map((text) => runConversation(text, clientConversation())),
});
