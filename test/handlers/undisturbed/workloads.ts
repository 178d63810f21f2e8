/** Code whose result depends on state that all JavaScript of a thread shares. */
const text = "write to ann@example.com or bob@example.org; ".repeat(100);
const words = text.split(" ").slice(0, 60);

/** What source maps, error trackers and loggers do. */
export function overwriteLastMatch(): string {
  return /size=(\d+)/.exec("size=1024")?.[1] ?? "";
}

function spin(): void {
  for (let sum = 0; sum < 20_000; sum++);
}

function lastMatch(this: unknown, meanwhile: () => unknown = spin): string {
  /(\w+)@/.exec(text);
  meanwhile();
  return `${RegExp.$1} ${typeof this}`;
}

function atFullStack(): string {
  try {
    return atFullStack();
  } catch {
    return lastMatch();
  }
}

let getterCalls = 0;
const withGetters = {
  get splice() {
    getterCalls += 1;
    return overwriteLastMatch();
  },
  get [Symbol.toStringTag]() {
    getterCalls += 1;
    return overwriteLastMatch();
  },
};

export const workloads: Record<string, () => unknown> = {
  replace: () => text.replace(/(\w+)@([\w.]+)/g, "$1 at $2"),
  replacer: () => text.replace(/(\w+)@([\w.]+)/g, (_, name, host) => host + name),
  lastMatch: () => lastMatch(),
  sort: () => words.toSorted((a, b) => (/^(.?)/.test(a) ? RegExp.$1 : "").localeCompare(b[0] ?? "")).join(),
  getters: () => `${lastMatch.call(withGetters)} ${getterCalls}`,
  errorAsThis: () => lastMatch.call(new Error("refused")),
  stacks: () => `${new Error("refused").stack} ${Error.stackTraceLimit}`,
  fullStack: atFullStack,
  microtasks() {
    let hasRun = false;
    queueMicrotask(() => {
      hasRun = true;
    });
    for (let round = 0; round < 20; round++) spin();
    return hasRun;
  },
  clock: () => lastMatch(() => Date.now()),
  // This one causes a report.
  fetch: () => lastMatch(() => fetch("data:,")),
};
