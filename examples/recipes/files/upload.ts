/**
 * Uploads a file from a web page. The bucket needs a CORS rule that allows `PUT` with the header `If-None-Match` from
 * the page's origin.
 */
import type { Client } from "./generated/client.ts";

export async function upload(client: Client, origin: string, token: string, file: File): Promise<number> {
  const { id } = await client.beginUpload({ name: file.name, size: file.size });
  const signed = await fetch(`${origin}/files/${id}`, { headers: { authorization: `Bearer ${token}` } });
  if (!signed.ok) throw new Error(`no URL for the upload: ${signed.status}`);
  const sent = await fetch(await signed.text(), { method: "PUT", headers: { "if-none-match": "*" }, body: file });
  if (!sent.ok) throw new Error(`the upload has failed: ${sent.status}`);
  await client.finishUpload({ id });
  return id;
}
