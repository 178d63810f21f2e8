// The same tests for a store that has not been upgraded.
await import(new URL("./work-workers.slow.test.ts?format=2", import.meta.url).href);
