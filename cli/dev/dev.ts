import { type Command, CommandError, parseOptions } from "../command.ts";

export const devCommand: Command = {
  name: "dev",
  summary: "run a service, and restart it after each save",
  usage: `Runs the server of a project until Ctrl+C. After each save it checks the schema, generates, compiles, and restarts the
server. Clients keep their sessions, and stored rows are converted. After an error the last good server keeps running.

Usage:
  hawser dev SERVER [--run MODULE] [--seed PATH] [--reset] [--accept-loss] [--inspect] [-- FLAGS]

SERVER is the module that calls runService, and gets the FLAGS. Without SERVER that is src/server.ts. Run the command
beside package.json: it generates the same files as the scripts generate and generate:NAME. The data is in .hawser,
regardless of DATA and ETCD.

Options:
  --run MODULE    also runs this module, such as a worker, with the server's ADDRESS and HTTP_ADDRESS. It starts
                  again when its code changes; can be repeated
  --seed PATH     fills a new store from TABLE.jsonl, as hawser rows prints it, or from a folder of such files;
                  can be repeated
  --reset         starts with a new store
  --accept-loss   at the first start, leaves out the rows, timers and jobs that a changed schema cannot hold
  --inspect       lets a debugger attach to the server at 127.0.0.1:9229

Example:
  hawser dev src/server.ts --seed seed -- --http-address http://127.0.0.1:3000`,

  async run(args, output) {
    const end = args.includes("--") ? args.indexOf("--") : args.length;
    const { values, positionals } = parseOptions("dev", args.slice(0, end), {
      run: { type: "string", multiple: true },
      seed: { type: "string", multiple: true },
      reset: { type: "boolean" },
      "accept-loss": { type: "boolean" },
      inspect: { type: "boolean" },
    });
    const [entry = "src/server.ts", ...more] = positionals;
    if (more.length > 0) throw new CommandError(`dev takes one module, got ${positionals.join(" ")}`);
    const { seed: seeds = [], reset = false, "accept-loss": acceptsLoss = false, inspect = false } = values;
    const { runLoop } = await import("./loop.ts");
    return runLoop(
      { entry, args: args.slice(end + 1), companions: values.run ?? [], seeds, reset, acceptsLoss, inspect },
      output,
    );
  },
};
