/** A language that a new project can have beside TypeScript, in a folder of its own. */
export type OtherLanguage = "go" | "python";

const python = process.platform === "win32" ? "python" : "python3";

/** The commands that run a program of a service, and the tests of a protocol. */
const commands: Readonly<Record<OtherLanguage, { run: (program: string) => string; test: string }>> = {
  go: { run: (program) => `go -C go run ./${program}`, test: "go -C go test ." },
  python: { run: (program) => `${python} python/${program}.py`, test: `${python} -m unittest discover -s python` },
};

export const otherLanguages: readonly OtherLanguage[] = Object.keys(commands) as OtherLanguage[];

type Scripts = Readonly<Record<string, string>>;

/** The scripts that a language adds to the package.json of each kind of project. */
export function languageScripts(name: OtherLanguage): { readonly service: Scripts; readonly protocol: Scripts } {
  const { run, test } = commands[name];
  const generate = { [`generate:${name}`]: `hawser generate schema.yaml --out ${name}/generated --emit ${name}` };
  const afterGenerating = (command: string) => `npm run --silent generate:${name} && ${command}`;
  return {
    service: {
      ...generate,
      [`client:${name}`]: afterGenerating(`exec ${run("client")}`),
      [`worker:${name}`]: afterGenerating(`exec ${run("worker")}`),
    },
    protocol: { ...generate, [`test:${name}`]: afterGenerating(test) },
  };
}
