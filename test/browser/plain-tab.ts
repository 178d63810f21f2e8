import type { Browser } from "playwright-core";

/** A tab as users have it. Playwright's own pages never count as hidden, and do not freeze. */
export interface PlainTab {
  evaluate(expression: string): Promise<unknown>;
  /** Shows another tab in place of this one. */
  hide(): Promise<void>;
  show(): Promise<void>;
  /** Stops everything in a hidden tab for some time, as browsers do to save energy. */
  freeze(ms: number): Promise<void>;
}

export async function openPlainTab(browser: Browser, url: string): Promise<PlainTab> {
  const devTools = await browser.newBrowserCDPSession();
  const { targetId } = await devTools.send("Target.createTarget", { url });
  const { sessionId } = await devTools.send("Target.attachToTarget", { targetId, flatten: false });
  const waiting = new Map<number, (answer: Answer) => void>();
  let lastId = 0;
  devTools.on("Target.receivedMessageFromTarget", ({ sessionId: from, message }) => {
    const answer: Answer = JSON.parse(message);
    if (from === sessionId) waiting.get(answer.id)?.(answer);
  });
  const ask = async (method: string, params: object): Promise<Answer["result"]> => {
    lastId += 1;
    const answered = new Promise<Answer>((resolve) => waiting.set(lastId, resolve));
    const message = JSON.stringify({ id: lastId, method, params });
    await devTools.send("Target.sendMessageToTarget", { sessionId, message });
    const { result, error } = await answered;
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result;
  };
  return {
    async evaluate(expression) {
      const answer = await ask("Runtime.evaluate", { expression, awaitPromise: true, returnByValue: true });
      if (answer?.exceptionDetails !== undefined) throw new Error(JSON.stringify(answer.exceptionDetails));
      return answer?.result?.value;
    },
    async hide() {
      const other = await devTools.send("Target.createTarget", { url: "about:blank" });
      await devTools.send("Target.activateTarget", other);
    },
    async show() {
      await devTools.send("Target.activateTarget", { targetId });
    },
    async freeze(ms) {
      await ask("Page.setWebLifecycleState", { state: "frozen" });
      await new Promise((resolve) => setTimeout(resolve, ms));
      await ask("Page.setWebLifecycleState", { state: "active" });
    },
  };
}

interface Answer {
  readonly id: number;
  readonly error?: { readonly message: string };
  readonly result?: { readonly result?: { readonly value?: unknown }; readonly exceptionDetails?: unknown };
}
