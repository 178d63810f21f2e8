/**
 * The route and the worker for drive.ts. Signing needs a secret and the clock, so no handler can do it. The route asks
 * the service as its caller, so the rule of `Get` decides who gets a URL. A URL is valid for 15 minutes.
 *
 * Install `@aws-sdk/client-s3` and `@aws-sdk/s3-request-presigner`. `FILES_BUCKET` and the usual variables, such as
 * `AWS_REGION` and `AWS_ENDPOINT_URL`, choose the store.
 */
import { DeleteObjectCommand, GetObjectCommand, PutObjectCommand, S3Client } from "@aws-sdk/client-s3";
import { getSignedUrl } from "@aws-sdk/s3-request-presigner";
import { type AppOptions, asCaller } from "./generated/server.ts";

export const app: AppOptions = {
  runAs: { role: "Worker" },
  routes: { "users GET /files/*": signUrl },
  jobs: { RemoveObject },
};

// Without the second option, a signed URL would demand the checksum of an empty file.
const s3 = new S3Client({ forcePathStyle: true, requestChecksumCalculation: "WHEN_REQUIRED" });
const objectOf = (id: number) => ({ Bucket: process.env["FILES_BUCKET"], Key: `files/${id}` });

/** Answers `GET /files/ID` with the URL for the upload, and with that for a download once the file is ready. */
async function signUrl(request: Request): Promise<Response> {
  const [, id] = /^\/files\/([1-9]\d{0,14})$/.exec(new URL(request.url).pathname) ?? [];
  if (id === undefined) return new Response(null, { status: 404 });
  const answer = await (await asCaller(request)).get({ id: Number(id) });
  if (answer.type === "NotFound") return new Response(null, { status: 404 });
  const { file } = answer;
  // As an attachment, an uploaded page cannot run scripts. The signed length and condition allow one upload of this size.
  const attachment = `attachment; filename*=UTF-8''${encodeURIComponent(file.name).replace(/['()*]/g, escape)}`;
  const url = file.isReady
    ? getSignedUrl(s3, new GetObjectCommand({ ...objectOf(file.id), ResponseContentDisposition: attachment }))
    : getSignedUrl(s3, new PutObjectCommand({ ...objectOf(file.id), ContentLength: file.size, IfNoneMatch: "*" }));
  return new Response(await url, { headers: { "cache-control": "no-store" } });
}

/** A second attempt does no harm. */
export async function RemoveObject({ id }: { id: number }): Promise<void> {
  await s3.send(new DeleteObjectCommand(objectOf(id)));
}
