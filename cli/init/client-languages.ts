import { readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import type { ServiceFile } from "./service-files.ts";

/** A language in which a service can have one more client, in a folder of its own. */
interface ClientLanguage {
  /** Files of hawser's package. The client's session is that of the example. */
  readonly files: readonly string[];
  /** The schemas of hawser whose messages the client sends, besides the service's own. */
  readonly schemas: readonly string[];
  readonly command: string;
}

export type ClientLanguageName = "go" | "python";

const languages: Readonly<Record<ClientLanguageName, ClientLanguage>> = {
  go: {
    files: ["templates/go/main.go", ...["go.mod", "session.go", "zmtp.go"].map((name) => `examples/go-client/${name}`)],
    schemas: ["messages", "zmtp-greeting", "zmtp-command"],
    command: "go -C go run .",
  },
  python: {
    files: [
      "templates/python/client.py",
      ...["session.py", "zmtp_client.py"].map((name) => `examples/python-client/${name}`),
    ],
    schemas: ["messages"],
    command: `${process.platform === "win32" ? "python" : "python3"} python/client.py`,
  },
};

export const clientLanguages: readonly ClientLanguageName[] = Object.keys(languages) as ClientLanguageName[];

export async function clientFiles(root: string, name: ClientLanguageName): Promise<readonly ServiceFile[]> {
  return Promise.all(
    languages[name].files.map(async (file) => ({
      path: `${name}/${basename(file)}`,
      content: await readFile(join(root, file), "utf8"),
    })),
  );
}

/** The scripts of a service's package.json that generate the codecs of a client, and run it. */
export function clientScripts(name: ClientLanguageName): Readonly<Record<string, string>> {
  const { schemas, command } = languages[name];
  const files = ["schema.yaml", ...schemas.map((schema) => `node_modules/hawser/schema/${schema}.yaml`)];
  return {
    [`generate:${name}`]: files
      .map((file) => `hawser generate ${file} --out ${name}/generated --emit ${name}`)
      .join(" && "),
    [`client:${name}`]: `npm run --silent generate:${name} && exec ${command}`,
  };
}
