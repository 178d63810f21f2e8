import { writeFileSync } from "node:fs";
import { madeDocuments } from "./documents.ts";

/** `npm run docs` writes the metrics and alerts in docs/. */
for (const { path, text } of madeDocuments()) writeFileSync(path, text);
