/** The types of the custom functions in Rust. Schemas do not declare them, so they come from the source. */
export interface OwnTypes {
  /** The structs that values.rs can build, with their fields. */
  readonly structs: ReadonlyMap<string, readonly string[]>;
  readonly canBuild: (type: string) => boolean;
}

export function ownTypesIn(source: string): OwnTypes {
  const code = source.replaceAll(/\/\/.*/g, "");
  const aliases = Array.from(code.matchAll(/^pub type (\w+) = (.*);/gm), ([, name = "", type = ""]) => ({
    name,
    type,
  }));
  const structs = Array.from(code.matchAll(/^pub struct (\w+) \{((?:\s*pub [\w#]+: [\w<>]+,?)*)\s*\}/gm), (found) => {
    const [, name = "", body = ""] = found;
    return { name, type: body.replaceAll(/pub [\w#]+:|,/g, ""), fields: body.match(/(?<=pub )[\w#]+/g) ?? [] };
  });
  const known = new Set(BUILT_IN);
  const canBuild = (type: string) => type.split(/[\s<>]+/).every((word) => word === "" || known.has(word));
  // A type can use one that comes later in the source.
  for (let size = 0; size < known.size;) {
    size = known.size;
    for (const { name, type } of [...aliases, ...structs]) if (canBuild(type)) known.add(name);
  }
  const buildable = structs.filter(({ name }) => known.has(name));
  return { structs: new Map(buildable.map(({ name, fields }) => [name, fields])), canBuild };
}

/** The types for which values.rs implements `Build`. */
const BUILT_IN = "bool u8 u16 u32 u64 usize i8 i16 i32 i64 f32 f64 String Ipv4Addr Ipv6Addr Vec Option Box".split(" ");
