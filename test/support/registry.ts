/**
 * Node 20 reads the file in NODE_EXTRA_CA_CERTS at every start, which can take a quarter of a second. Tests start hundreds of
 * programs, and only npm and its like need the file, so the variable waits under another name.
 */
export function withholdCertificates(): void {
  rename("NODE_EXTRA_CA_CERTS", waitingName);
}

/** Lets the programs that this file of tests starts reach a registry of packages. */
export function useRegistry(): void {
  rename(waitingName, "NODE_EXTRA_CA_CERTS");
}

function rename(from: string, to: string): void {
  if (process.env[from] === undefined) return;
  process.env[to] = process.env[from];
  delete process.env[from];
}

const waitingName = "HAWSER_REGISTRY_CA_CERTS";
