/**
 * Ways to run a function a moment later. They only order work and measure no time, so they still work when an
 * application's test fakes the timers. The runtime uses them instead of `setImmediate`, `process.nextTick` and
 * `queueMicrotask`.
 */

/** A function that runs in a later turn of the event loop. Set `run` to `undefined` to stop it. */
export interface Turn {
  run: (() => void) | undefined;
}

/**
 * Runs `run` in the next turn of the event loop, after waiting data was read. Browsers have no `setImmediate`, and delay
 * a chain of timeouts: by 4 ms each, and by up to a minute in a hidden page. A message to oneself is never delayed.
 */
export function inNextTurn(run: () => void, schedule: typeof setImmediate | undefined = immediate): Turn {
  const turn: Turn = { run };
  if (schedule === undefined) sendToSelf(turn);
  else schedule(take, turn);
  return turn;
}

/** Gives timers and sockets their turn. */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => inNextTurn(resolve));
}

/**
 * Runs `run` once all promises of this turn of the event loop have called their handlers. Only Node can do so before the
 * next turn.
 */
export function atEndOfTurn(run: () => void): void {
  if (nextTick === undefined) inNextTurn(run);
  else nextTick(run);
}

/** Runs `run` as soon as the current call has returned, as a microtask. */
export function inMicrotask(run: () => void): void {
  void Promise.resolve().then(run);
}

const node: typeof process | undefined = globalThis.process;
// Jest replaces or removes the global `setImmediate`, but leaves Node's module alone.
const immediate = unlessFaked((node?.getBuiltinModule?.("node:timers") ?? globalThis).setImmediate);
const nextTick = unlessFaked(node?.nextTick);

/** A test may fake the timers before it loads this module. Vitest, Jest and Sinon give each fake its `clock`. */
function unlessFaked<Schedule extends object>(schedule: Schedule | undefined): Schedule | undefined {
  return schedule === undefined || "clock" in schedule ? undefined : schedule;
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
