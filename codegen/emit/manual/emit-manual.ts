import { readModel } from "../../model/read-model.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { anchorOfType } from "./anchors.ts";
import type { Section } from "./block.ts";
import { code, codeLink, paragraph, section } from "./block.ts";
import { compatibilitySection } from "./compatibility-section.ts";
import { flowsSection } from "./flow-sections.ts";
import { frameSection } from "./frame-section.ts";
import { printHtml } from "./html/print-html.ts";
import { indexSection } from "./index-section.ts";
import { errorsSection, limitsSection } from "./limits-sections.ts";
import { hasVersions, isEverywhere, lifetimeText, type ManualSource } from "./manual-source.ts";
import { printMarkdown } from "./markdown/print-markdown.ts";
import { messagesSection } from "./message-sections.ts";
import { notationSection } from "./notation-section.ts";
import { overviewBlocks, versionsSection } from "./overview-sections.ts";
import { storageSections } from "./table-sections.ts";
import { typesSection } from "./type-sections.ts";
import { WorkedExamples } from "./worked-examples.ts";

/**
 * Emits the manual of a schema for people, in Markdown and as an HTML page that loads nothing. It reads the file of the output `model`,
 * and nothing else of the schema. Examples also need the schema's custom functions.
 */
export function emitManual(
  modelFile: string,
  { sourceName, functions = {} }: Pick<GenerateOptions, "sourceName" | "functions">,
): readonly GeneratedFile[] {
  const manual = describeProtocol({ model: readModel(modelFile), functions });
  const header = generatedHeader(sourceName);
  return [
    { name: "REFERENCE.md", text: printMarkdown(manual, header) },
    { name: "manual.html", text: printHtml(manual, header) },
  ];
}

/** The content of the manual. */
export function describeProtocol(source: ManualSource): Section {
  return {
    kind: "section",
    id: "top",
    title: `The protocol ${source.model.protocol}`,
    isCode: false,
    badges: [],
    blocks: [
      ...overviewBlocks(source),
      ...(hasVersions(source) ? [versionsSection(source)] : []),
      frameSection(source),
      notationSection(source),
      messagesSection(source, new WorkedExamples(source)),
      typesSection(source),
      flowsSection(source),
      ...callerSections(source),
      ...storageSections(source),
      ...(hasVersions(source) ? [compatibilitySection(source)] : []),
      limitsSection(source),
      errorsSection(source),
      indexSection(source),
    ],
  };
}

/** Says what a service knows of its callers. A schema without `caller` gets no section. */
function callerSections(source: ManualSource): readonly Section[] {
  const { caller } = source.model;
  if (caller === undefined) return [];
  const versions = isEverywhere(caller, source) ? "" : ` in ${lifetimeText(caller, source)}`;
  const claims = paragraph(
    `Each caller${versions} has the claims `,
    codeLink(anchorOfType(caller.type), caller.type),
    ". The server takes them from the caller's token or key, so clients never send them.",
  );
  const rules = paragraph(
    "The service has a rule for each command, query and job type. A call that its rule forbids is not applied. It gets the code ",
    code("ERR_FORBIDDEN"),
    ", and over HTTP the status 403.",
  );
  return [section("callers", "Callers", [claims, rules])];
}
