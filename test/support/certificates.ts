import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

/** The files of a certificate and its key. */
export interface Certificate {
  readonly certFile: string;
  readonly keyFile: string;
}

interface Terms {
  readonly by?: Certificate;
  readonly days?: number;
  readonly uses?: string;
}

/** A certificate authority and its certificates. openssl makes them in a directory that is removed after the test. */
export class Certificates {
  readonly #directory: string = mkdtempSync(join(tmpdir(), "hawser-tls-"));
  readonly ca: Certificate;

  constructor() {
    onTestFinished(() => rmSync(this.#directory, { recursive: true }));
    this.ca = this.#fileNames("ca");
    // Python accepts no authority without this extension.
    const subject = ["-subj", "/CN=hawser test authority", "-addext", "keyUsage=critical,keyCertSign,cRLSign"];
    this.#openssl("req", "-x509", ...NEW_KEY, ...subject, "-keyout", this.ca.keyFile, "-out", this.ca.certFile);
  }

  /** Issues a certificate for a server on loopback, or for another `holder`. */
  sign(
    name: string,
    holder = "IP:127.0.0.1",
    { by = this.ca, days = 30, uses = "serverAuth,clientAuth" }: Terms = {},
  ): Certificate {
    const signed = this.#fileNames(name);
    const request = join(this.#directory, `${name}.csr`);
    const extensions = join(this.#directory, `${name}.ext`);
    writeFileSync(extensions, `subjectAltName=${holder}\nextendedKeyUsage=${uses}\n`);
    this.#openssl("req", ...NEW_KEY, "-subj", `/CN=${name}`, "-keyout", signed.keyFile, "-out", request);
    const authority = ["-CA", by.certFile, "-CAkey", by.keyFile, "-days", `${days}`, "-CAcreateserial"];
    this.#openssl("x509", "-req", "-in", request, ...authority, "-extfile", extensions, "-out", signed.certFile);
    return signed;
  }

  #fileNames(name: string): Certificate {
    return { certFile: join(this.#directory, `${name}.crt`), keyFile: join(this.#directory, `${name}.key`) };
  }

  #openssl(...args: readonly string[]): void {
    execFileSync("openssl", args, { stdio: ["ignore", "ignore", "pipe"] });
  }
}

/** The content of a PEM file. */
export function pemOf(file: string): string {
  return readFileSync(file, "utf8");
}

const NEW_KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"];
