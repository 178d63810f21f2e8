/**
 * Derives the name in a project's package.json from the name of its directory, by npm's rules. `taken` lists the
 * packages that the project needs: npm refuses a package that depends on its own name.
 */
export function packageNameFor(directoryName: string, taken: readonly string[], fallback: string): string {
  const name = directoryName
    .normalize("NFKD")
    .replace(/\p{Mark}/gu, "")
    .toLowerCase()
    .replace(/[^a-z0-9._-]+/g, "-")
    .replace(/^[._-]+|[._-]+$/g, "")
    .slice(0, lengthMax);
  if (name === "") return fallback;
  return taken.includes(name) || forbidden.includes(name) ? `${name}-${fallback}` : name;
}

/** npm allows 214 characters. This leaves room for a suffix. */
const lengthMax = 200;
const forbidden = ["node_modules", "favicon.ico"];
