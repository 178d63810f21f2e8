import { snakeCase } from "../../model/naming.ts";

/**
 * Names in a .ksy file. Kaitai does not escape reserved words, so no name may be a reserved word of any target
 * language. Names that are added for a field, such as that of its length, must not be the name of another field.
 */

/** The kinds of attributes that accompany a field's value. */
export type Companion = "has" | "len" | "num" | "high" | "low";

/** The name of a field, or of an attribute that accompanies its value. */
export function fieldId(name: string, companion?: Companion): string {
  const id = freeName(name, takenByMembers);
  if (companion === undefined) return id;
  return companion === "high" || companion === "low" ? `${id}_${companion}` : `${companion}_${id}`;
}

/** The name of an enum's value, or of a message or case in the enum of their tags. */
export function valueId(name: string): string {
  return freeName(name, takenByValues);
}

function freeName(name: string, taken: ReadonlySet<string>): string {
  const snake = snakeCase(name);
  const isTaken = keywords.has(snake) || taken.has(snake) || takenPrefix.test(snake) || takenSuffix.test(snake);
  if (!isTaken) return snake;
  // Nim treats `f_or` as `for`.
  return keywords.has(`f${snake}`) ? `v_${snake}` : `f_${snake}`;
}

/** Makes names unique, even if two names of a schema become the same one. Nim ignores case and underscores. */
export class UniqueNames {
  readonly #taken = new Set<string>();

  take(name: string): string {
    for (let copy = 1; ; copy++) {
      const candidate = copy === 1 ? name : `${name}_${copy}`;
      const key = candidate.replaceAll("_", "");
      if (this.#taken.has(key)) continue;
      this.#taken.add(key);
      return candidate;
    }
  }
}

/**
 * Prefixes that C++ uses for types, enums and members (one letter), and prefixes of attributes that accompany a field.
 */
const takenPrefix = /^(?:[a-z]|has|len|num)_/;
/** Suffixes of the halves of a number. */
const takenSuffix = /_(?:high|low)$/;

/** Reserved words of the targets that write names unchanged: C++, Java, Lua, Nim, Python and Rust. */
const keywords = wordSet(`
  abstract addr alignas alignof and and_eq as asm assert async auto await become bind bitand bitor block bool boolean box
  break byte case cast catch char char16_t char32_t char8_t class co_await co_return co_yield compl concept const
  const_cast consteval constexpr constinit continue converter crate decltype def default defer del delete discard distinct
  div do double dyn dynamic_cast elif else elseif end enum except explicit export extends extern false final finally float
  fn for friend from func function gen global goto if impl implements import in include inline instanceof int interface is
  isnot iterator lambda let local long loop macro match method mixin mod move mut mutable namespace native new nil noexcept
  none nonlocal not not_eq notin null nullptr object of operator or or_eq out override package pass priv private proc
  protected ptr pub public raise ref register reinterpret_cast repeat requires return self shl short shr signed sizeof static
  static_assert static_cast strictfp struct super switch synchronized template then this thread_local throw throws trait
  transient true try tuple type typedef typeid typename typeof union unsafe unsigned unsized until use using var virtual
  void volatile wchar_t when where while with xor xor_eq yield`);

/** Members that classes or their bases have in some target or in our .ksy files, and macros of C. */
const takenByMembers = wordSet(`
  body can clone close constructor destroy does equals errno finalize from_bytes from_file from_io from_string get_class
  get_hash_code get_type hash_code initialize instance_variables io isa linux memberwise_clone next notify
  notify_all object_id parent read root send stderr stdin stdout surplus to_string unimport unix wait zero_bits`);

/** Members of enums in Python and Rust, and names that generated Nim code uses in the scope of enum values. */
const takenByValues = wordSet(`
  add encode int16 int32 int64 int8 len mro name newseq option parent read result root seq some string table this to_string
  uint16 uint32 uint64 uint8 unknown value`);

function wordSet(words: string): ReadonlySet<string> {
  return new Set(words.trim().split(/\s+/));
}
