/** Work with an origin fails in several ways, and then the program's own: `origins.child.ts SETUP OWN_FAILURE`. */
import { createReadStream } from "node:fs";
import { inOrigin } from "../../runtime/shared/shell/origins.ts";

const [setup, ownFailure] = process.argv.slice(2) as [keyof typeof setups, keyof typeof failures];
const { emit: earlyEmit } = process;

const thrower = (text: string) => () => {
  throw new Error(text);
};

const failures = {
  promise: (text: string) => void Promise.reject(new Error(text)),
  secondPromise: (text: string) => void Promise.resolve().then(() => void Promise.reject(new Error(text))),
  timer: (text: string) => void setTimeout(thrower(text)),
  immediate: (text: string) => void setImmediate(thrower(text)),
  tick: (text: string) => process.nextTick(thrower(text)),
  microtask: (text: string) => queueMicrotask(thrower(text)),
  stream: (text: string) => void createReadStream(import.meta.filename).destroy(new Error(text)),
};

const setups = {
  nothing() {},
  listeners() {
    for (const event of ["unhandledRejection", "uncaughtException", "uncaughtExceptionMonitor"])
      process.on(event, (error) => console.log(`${event}: ${error.message}`));
  },
  // As signal-exit does.
  replacedEmit() {
    process.emit = ((...args: never[]) => Reflect.apply(earlyEmit, process, args)) as never;
  },
};

let missing = Object.keys(failures).length;
const origin = {
  failed(error: unknown) {
    console.log(`left: ${(error as Error).message}`);
    missing -= 1;
    if (missing === 0) failures[ownFailure]("the program's own");
  },
};
inOrigin(origin, () => {
  for (const [name, fail] of Object.entries(failures)) fail(name);
});
setups[setup]();
