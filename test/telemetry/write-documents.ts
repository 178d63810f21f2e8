import { writeFileSync } from "node:fs";
import { limitsPage } from "../support/limits-page.ts";
import { madeDocuments } from "./documents.ts";

/** `npm run docs` writes the limits, settings, metrics and alerts in docs/. */
for (const { path, text } of [limitsPage(), ...madeDocuments()]) writeFileSync(path, text);
