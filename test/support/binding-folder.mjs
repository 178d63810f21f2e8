/** With `--import`, makes a program look for RocksDB's binding in the project `BINDING_PROJECT` instead of this one. */
import { createRequire, registerHooks } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const importer = join(process.env.BINDING_PROJECT, "main.js");

registerHooks({
  resolve(specifier, context, next) {
    if (specifier !== "@harperfast/rocksdb-js" || context.parentURL === pathToFileURL(importer).href)
      return next(specifier, context);
    return { url: pathToFileURL(createRequire(importer).resolve(specifier)).href, shortCircuit: true };
  },
});
