/** Imports the modules that its arguments name, and prints which properties of the platform have changed. */
import { builtinModules, createRequire } from "node:module";

type Properties = Map<string, readonly unknown[]>;

const require = createRequire(import.meta.url);
// These warn, or change the process, when they load.
const modules = builtinModules.filter((name) => !/^(_|node:)|^(domain|punycode|repl|sys|wasi)$/.test(name));

/** The globals, the built-in modules and their ES exports, with the members and prototypes that they hold. */
async function platformProperties(): Promise<Properties> {
  const properties: Properties = new Map();
  // These hold the state of the process, which changes by itself.
  const states = [require.cache, process.env, process.stdin, Reflect.get(process, "moduleLoadList")];
  const seen = new Set<unknown>(states);
  let level: (readonly [string, unknown])[] = [["globalThis", globalThis]];
  for (const name of modules) level.push([name, require(name)], [`import ${name}`, await import(`node:${name}`)]);
  // Node defines some globals when they are first read.
  for (const name of Object.getOwnPropertyNames(globalThis)) level.push([name, Reflect.get(globalThis, name)]);
  for (let depth = 0; depth < DEPTH; depth++) {
    level = level.flatMap(([path, owner]) => {
      if (Object(owner) !== owner || seen.has(owner)) return [];
      seen.add(owner);
      const members = Reflect.ownKeys(owner as object).map((key) => {
        const { value, get, set } = Reflect.getOwnPropertyDescriptor(owner as object, key) ?? {};
        const isPlatform = depth === 0 || typeof value === "function" || get !== undefined;
        if (isPlatform) properties.set(`${path}.${String(key)}`, [value, get, set]);
        return [`${path}.${String(key)}`, value] as const;
      });
      return [...members, [`${path}.__proto__`, Object.getPrototypeOf(owner)] as const];
    });
  }
  return properties;
}

const DEPTH = 3;

// The first walk loads what Node loads lazily.
await platformProperties();
const before = await platformProperties();
for (const name of process.argv.slice(2)) await import(name);
const after = await platformProperties();
const isSame = (path: string) => [0, 1, 2].every((at) => Object.is(before.get(path)?.[at], after.get(path)?.[at]));
console.log(JSON.stringify([...new Set([...before.keys(), ...after.keys()])].filter((path) => !isSame(path))));
