/** A key of etcd with its value, both in base64 as in etcd's HTTP gateway, and the revision that wrote it. */
export interface StoredKey {
  readonly revision: number;
  readonly key: string;
  readonly value: string;
}

/** All keys of the service with the default prefix, except those that etcd deletes when a killed member's lease expires. */
export async function dumpEtcd(endpoint: string): Promise<readonly StoredKey[]> {
  const { kvs } = await ask<{ readonly kvs: readonly KeyValue[] }>(endpoint, "kv/range", {
    key: btoa("hawser/"),
    range_end: btoa("hawser0"),
  });
  return kvs
    .filter(({ lease }) => lease === undefined)
    .map(({ key, value = "", mod_revision }) => ({ revision: Number(mod_revision), key, value }))
    .sort((one, other) => one.revision - other.revision);
}

/** Whether the first entry of the log is deleted, so that a member needs a snapshot to start. */
export async function isLogCut(endpoint: string): Promise<boolean> {
  return !(await dumpEtcd(endpoint)).some(({ key }) => /^hawser\/log\/0*1$/.test(atob(key)));
}

/**
 * Writes keys into a new etcd, each at its original revision. The revision of the leader's key is its term, and log
 * entries refer to it.
 */
export async function restoreEtcd(endpoint: string, keys: readonly StoredKey[]): Promise<void> {
  const last = Math.max(...keys.map(({ revision }) => revision));
  const fill = { request_put: { key: btoa("elsewhere"), value: "" } };
  for (let revision = 2; revision <= last; revision++) {
    const written = keys.filter((stored) => stored.revision === revision);
    const success = written.length === 0 ? [fill] : written.map(({ key, value }) => ({ request_put: { key, value } }));
    const { header } = await ask<{ readonly header: { readonly revision: string } }>(endpoint, "kv/txn", { success });
    if (Number(header.revision) !== revision) throw new Error(`this etcd was not new: revision ${header.revision}`);
  }
}

interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
  readonly lease?: string;
}

async function ask<Answer>(endpoint: string, path: string, question: object): Promise<Answer> {
  const response = await fetch(`${endpoint}/v3/${path}`, { method: "POST", body: JSON.stringify(question) });
  const text = await response.text();
  if (!response.ok) throw new Error(`${path}: ${text}`);
  return JSON.parse(text) as Answer;
}
