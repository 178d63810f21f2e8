/**
 * Parses a program's options with `read`. For a wrong option it prints the help, sets exit code 2 and returns
 * `undefined`. `read` returns `undefined` for `--help`.
 */
export async function readOptions<Options>(
  help: string,
  read: () => Options | undefined | Promise<Options | undefined>,
): Promise<Options | undefined> {
  try {
    const options = await read();
    if (options === undefined) console.log(help);
    return options;
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : String(error)}\n\n${help}`);
    process.exitCode = 2;
    return undefined;
  }
}

export function wholeNumber(option: string, text: string | undefined, otherwise: number, least: number = 0): number {
  if (text === undefined) return otherwise;
  const value = Number(text);
  if (/^[0-9]{1,10}$/.test(text) && value >= least) return value;
  throw new Error(`${option} is "${text}", it must be a whole number from ${least} up`);
}
