/** Imports the modules that the arguments name, one after another, and prints what each has changed of the platform. */
import { builtinModules, createRequire } from "node:module";

/** These warn or start something when they are loaded. */
const LEFT_OUT = /^(_|node:|sys$|punycode$|wasi$|repl$|domain$)/;
const require = createRequire(import.meta.url);

/** Node defines many globals by getters that replace themselves, so each is read first. */
const globals = Object.getOwnPropertyNames(globalThis)
  .filter((name) => !/Storage$|^navigator$/.test(name))
  .map((name): [string, unknown] => [name, Reflect.get(globalThis, name)]);
const modules = builtinModules
  .filter((name) => !LEFT_OUT.test(name))
  .map((name): [string, unknown] => [`node:${name}`, require(name)]);
for (const [name] of modules) await import(name);
const owners = [...globals, ...modules, ["Intl.DateTimeFormat", Intl.DateTimeFormat] as const]
  .filter(([, value]) => Object(value) === value && value !== process)
  .flatMap(([name, value]) => [
    [name, value],
    [`${name}.prototype`, Reflect.get(value as object, "prototype") ?? {}],
  ]) as [string, object][];

function platform(): Map<string, unknown> {
  const values = new Map<string, unknown>();
  for (const [name, owner] of owners) {
    for (const key of Reflect.ownKeys(owner)) {
      const { get, value } = Reflect.getOwnPropertyDescriptor(owner, key) as PropertyDescriptor;
      values.set(`${name}.${String(key)}`, get ?? value);
    }
  }
  for (const event of process.eventNames()) values.set(`process.on(${String(event)})`, process.listenerCount(event));
  return values;
}

const changes: Record<string, string[]> = {};
for (const specifier of process.argv.slice(2)) {
  const before = platform();
  await import(specifier);
  const after = platform();
  const names = new Set([...before.keys(), ...after.keys()]);
  changes[specifier] = [...names].filter((name) => !Object.is(before.get(name), after.get(name)));
}
console.log(JSON.stringify(changes));
