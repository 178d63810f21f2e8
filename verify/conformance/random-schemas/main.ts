import { parseArgs } from "node:util";
import { readOptions, wholeNumber } from "../../shared/options.ts";
import { compiledFaults, isPortable } from "./compiled.ts";
import { examine } from "./examine.ts";
import { Examined, textOf } from "./examined.ts";
import { randomSchema } from "./random-schema.ts";
import { shrink } from "./shrink.ts";
import { STORED_FILE, storedEntry } from "./stored-schemas.ts";

const help = `Draws random schemas, and holds each valid one against laws that need no expected values.

  --seed N          the seed of the first schema; default 1
  --count N         how many valid schemas to try; default 100
  --languages LIST  also compiles the schemas, and compares their codecs: all, or some of
                    typescript,python,go,rust,java,c,kaitai,kaitai-java,dissector
  --without LIST    features that no schema has, to look behind a known fault; "earlier", or those in draw.ts
  --shrink          shows each kind of fault in a schema of a few lines, ready to be stored as a test
  --print           prints the schema of the seed, and does nothing else`;

const options = await readOptions(help, () => {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const { values } = parseArgs({
    options: { seed: text, count: text, languages: text, without: text, shrink: flag, print: flag, help: flag },
  });
  const numbers = { seed: wholeNumber("--seed", values.seed, 1), count: wholeNumber("--count", values.count, 100, 1) };
  return values.help ? undefined : { ...values, ...numbers, without: values.without?.split(",") ?? [] };
});

if (options?.print) console.log(textOf(randomSchema(options.seed, options.without)));
else if (options !== undefined) {
  const { count, languages, without } = options;
  const batch: Examined[] = [];
  const kinds = new Set<string>();
  let [seed, valid, faults] = [options.seed, 0, 0];
  for (; valid < count; seed++) {
    const schema = randomSchema(seed, without);
    const found = examine(schema);
    if (found === undefined) continue;
    if (found instanceof Examined) {
      // With languages only the schemas count that all of them can have.
      const isWanted = languages !== undefined && isPortable(found);
      if (isWanted) batch.push(found);
      if (isWanted || languages === undefined) valid++;
      continue;
    }
    [valid, faults] = [valid + 1, faults + 1];
    const { law, kind } = found;
    const isNew = kinds.size < kinds.add(`${law}: ${kind}`).size;
    console.log(`seed ${seed} breaks the law "${law}": ${isNew && !options.shrink ? found.detail : kind}`);
    if (!isNew || !options.shrink) continue;
    const faultOf = (one: typeof schema, result = examine(one, law)) =>
      result instanceof Examined ? undefined : result;
    const smallest = shrink(schema, (one) => faultOf(one)?.kind === kind);
    console.log(`${faultOf(smallest)?.detail}\n\nWith the fix, add this to ${STORED_FILE}:\n`);
    console.log(storedEntry(kind, smallest));
  }
  // The messages of a schema do not depend on its batch, so `--seed N --count 1` repeats a fault.
  const compiled = languages === undefined ? [] : await compiledFaults(batch, languages.split(","), 1);
  // One cause makes many cases of a schema fail.
  const firsts = new Map(compiled.toReversed().map((fault) => [/^.*?p\d+/s.exec(fault)?.[0] ?? fault, fault]));
  for (const fault of [...firsts.values()].reverse()) console.log(fault);
  faults += compiled.length;
  console.log(`${valid} valid schemas of the seeds ${options.seed} to ${seed - 1}, ${faults} faults`);
  process.exitCode = faults === 0 ? 0 : 1;
}
