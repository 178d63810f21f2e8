import type { Model } from "../../model/model.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { directionLua } from "./lua/direction.ts";
import { familiesLua } from "./lua/families.ts";
import { fieldsLua } from "./lua/fields.ts";
import { framesLua } from "./lua/frames.ts";
import { integersLua } from "./lua/integers.ts";
import { nodesLua } from "./lua/nodes.ts";
import { readingLua } from "./lua/reading.ts";
import { streamsLua } from "./lua/streams.ts";
import { valuesLua } from "./lua/values.ts";
import { zmtpLua } from "./lua/zmtp.ts";
import { schemaTable } from "./schema-tables.ts";
import { sharedText } from "./shared-tables.ts";

/**
 * Emits `<protocol>.lua` for Wireshark: the model as Lua tables, followed by a program that is the same for every
 * schema.
 */
export function emitDissector(
  model: Model,
  { sourceName }: Pick<GenerateOptions, "sourceName">,
): readonly GeneratedFile[] {
  const { protocol } = model;
  const parts = [
    `-- ${generatedHeader(sourceName)}
--
-- A dissector of the protocol ${protocol} for Wireshark 4, with Lua 5.2 or 5.4. It goes into the folder of personal Lua
-- plugins (Help > About Wireshark > Folders); once: tshark -X lua_script:${protocol}.lua -r FILE.
`,
    integersLua,
    `-- The protocol as its schema describes it.\n${sharedText("schema", schemaTable(model))}`,
    fieldsLua,
    nodesLua,
    familiesLua,
    readingLua,
    valuesLua,
    directionLua,
    framesLua,
    zmtpLua,
    streamsLua,
  ];
  return [{ name: `${protocol}.lua`, text: parts.join("\n") }];
}
