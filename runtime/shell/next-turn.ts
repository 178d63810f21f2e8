/** A function that runs in a later turn of the event loop. Set `run` to `undefined` to stop it. */
export interface Turn {
  run: (() => void) | undefined;
}

/**
 * Runs `run` in the next turn of the event loop, after waiting data was read. Browsers have no `setImmediate`, and delay
 * a chain of timeouts: by 4 ms each, and by up to a minute in a hidden page. A message to oneself is never delayed.
 */
export function inNextTurn(run: () => void): Turn {
  const turn: Turn = { run };
  if (globalThis.setImmediate === undefined) sendToSelf(turn);
  else setImmediate(take, turn);
  return turn;
}

/**
 * Runs `run` once all promises of this turn of the event loop have called their handlers. Only Node can do so before the
 * next turn.
 */
export function atEndOfTurn(run: () => void): void {
  if (globalThis.process?.nextTick === undefined) inNextTurn(run);
  else process.nextTick(run);
}

function take(turn: Turn): void {
  turn.run?.();
}

let port: InstanceType<typeof MessagePort> | undefined;
let turns: Turn[] = [];

function sendToSelf(turn: Turn): void {
  if (port === undefined) {
    const { port1, port2 } = new MessageChannel();
    port = port1;
    Object.assign(port2, {
      onmessage() {
        const due = turns;
        turns = [];
        for (const each of due) take(each);
      },
    });
  }
  if (turns.push(turn) === 1) port.postMessage(undefined);
}
