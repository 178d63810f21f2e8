import type { Model } from "../../model/model.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { runtimeSource } from "../runtime-source.ts";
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
    loader,
    fileModule("integers"),
    luaModule("schema", `${schemaHeading}${sharedText("schema", schemaTable(model))}return schema\n`),
    ...programModules.map(fileModule),
  ];
  return [{ name: `${protocol}.lua`, text: parts.join("\n") }];
}

function fileModule(name: string): string {
  return luaModule(name, runtimeSource(`dissector/lua/${name}.lua`));
}

function luaModule(name: string, source: string): string {
  return `modules.${name} = (function()\n${source}end)()\n`;
}

const loader = `-- A plugin is one file, so its modules follow one another here.
local modules = {}
local function require(name) return modules[name] end
`;

const schemaHeading = `-- The protocol as its schema describes it.
local wide = require("integers").wide
`;

/** The files in `lua/` that need the schema. Each may require those before it. */
const programModules = [
  "fields",
  "nodes",
  "families",
  "reading",
  "texts",
  "values",
  "direction",
  "frames",
  "zmtp",
  "lines",
  "openings",
  "streams",
];
