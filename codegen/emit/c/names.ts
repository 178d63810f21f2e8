import { acronymSnakeCase } from "../../model/naming.ts";
import { PublicNames } from "../public-names.ts";

/** Gives each thing a name that nothing else in its scope has. */
export class Scope {
  readonly #taken = new Set<string>();
  readonly #given = new Map<string, string>();
  readonly #numbers = new Map<string, number>();
  readonly #isOuter: (name: string) => boolean;

  /** `isOuter` says which names an outer scope has. */
  constructor(isOuter: (name: string) => boolean) {
    this.#isOuter = isOuter;
  }

  /** The same `identity` always gets the same name. */
  of(identity: string, wanted: string): string {
    const name = this.#given.get(identity) ?? this.fresh(wanted);
    this.#given.set(identity, name);
    return name;
  }

  fresh(wanted: string): string {
    let name = isKeyword(wanted) ? `${wanted}_` : wanted;
    let number = this.#numbers.get(wanted) ?? 2;
    while (this.has(name)) name = `${wanted}_${number++}`;
    this.#numbers.set(wanted, number);
    this.#taken.add(name);
    return name;
  }

  has(name: string): boolean {
    return this.#taken.has(name) || this.#isOuter(name);
  }
}

/** The names of a header and its source. A public name depends only on what it names, never on the rest of the schema. */
export class CNames {
  readonly prefix: string;
  readonly #scope: Scope;
  readonly #public = new PublicNames("C");
  readonly #given = new Map<string, string>();

  /** `runtime` has the names that the runtime defines, and `own` those of the custom functions. */
  constructor(protocol: string, runtime: readonly string[], own: readonly string[]) {
    const reserved = new Set([...runtime, ...own]);
    this.prefix = protocol;
    this.#scope = new Scope((name) => reserved.has(name));
    for (const name of own) this.#public.claim(name, "a definition among the schema's functions");
  }

  /** A public type, function or object. `owner` describes it for people, and the same owner always gets the same name. */
  lower(owner: string, name: string): string {
    return this.#publicName(owner, `${this.prefix}_${acronymSnakeCase(name)}`);
  }

  /** A public constant or macro. */
  upper(owner: string, name: string): string {
    return this.#publicName(owner, `${this.prefix}_${acronymSnakeCase(name)}`.toUpperCase());
  }

  #publicName(owner: string, wanted: string): string {
    const known = this.#given.get(owner);
    if (known !== undefined) return known;
    // C++ reserves names with two underscores in a row.
    const name = this.#public.claim(wanted.replaceAll(/_+/g, "_"), owner);
    const free = this.#scope.fresh(this.#scope.has(name) ? `${name}_` : name);
    this.#given.set(owner, free);
    return free;
  }

  /** A function or constant of the source. Its name has one of the prefixes that `localName` avoids. */
  internal(identity: string, name: string): string {
    return this.#scope.of(identity, acronymSnakeCase(name));
  }

  /** The scope of a function. */
  locals(...taken: readonly string[]): Scope {
    return new Scope((name) => taken.includes(name) || this.#scope.has(name));
  }

  /** Names the members of one struct. C++ refuses a member that hides a type which the struct uses. */
  members(): (name: string) => string {
    const scope = new Scope(() => false);
    return (name) =>
      scope.fresh(acronymSnakeCase(name) + (acronymSnakeCase(name).startsWith(`${this.prefix}_`) ? "_" : ""));
  }
}

/** A name from the schema. It ends with `_` if it has the form of a version or of a family's function, which a schema can gain. */
export function schemaName(name: string): string {
  const snake = acronymSnakeCase(name);
  return /^(?:v\d+|protocol_version|(?:decode|encode|next|find|open_with)_\w+_message)$/.test(snake)
    ? `${snake}_`
    : snake;
}

/**
 * Returns a name for a local. It avoids the prefixes of the source's functions and constants, which are named later than
 * some locals.
 */
export function localName(name: string): string {
  return acronymSnakeCase(name).replace(/^(?=(?:decode|encode|measure|wire)_)/, "the_");
}

/** The name of the two files, without their extensions. A header must not hide one of the C library. */
export function fileName(protocol: string): string {
  return libraryHeaders.has(protocol) ? `${protocol}protocol` : protocol;
}

/** The type, reader and writer of `function<name>`. The source has them without a prefix, except for the type. */
export function valueNames(name: string): readonly [type: string, read: string, write: string] {
  const snake = acronymSnakeCase(name);
  return [`${snake}_value`, `read_${snake}_value`, `write_${snake}_value`];
}

export function checksumName(name: string): string {
  return `compute_${acronymSnakeCase(name)}`;
}

function isKeyword(name: string): boolean {
  return keywords.has(name) || libraryType.test(name) || integerLimit.test(name);
}

/** The types and macros of stddef.h and stdint.h, which each generated header includes. */
const libraryType = /^(?:u?int\w*|size|ptrdiff|nullptr|wchar|char\d+|max_align)_t$/;
const integerLimit = /^(?:U?INT(?:(?:_LEAST|_FAST)?\d+|PTR|MAX)|PTRDIFF|SIG_ATOMIC|SIZE|WCHAR|WINT)_(?:MIN|MAX|WIDTH)$/;

/**
 * A field or type must not get one of these names, because the code would not compile. They are the keywords of C and C++, the
 * lower-case macros of their libraries, of POSIX and of compilers, and the functions that generated code calls.
 */
const keywords: ReadonlySet<string> = new Set(
  `alignas alignof and and_eq asm auto bitand bitor bool break case catch char class co_await co_return co_yield compl concept const
  const_cast consteval constexpr constinit continue contract_assert decltype default delete do double dynamic_cast else enum explicit
  export extern false float for friend goto if inline int long mutable namespace new noexcept not not_eq nullptr operator or or_eq
  private protected public register reinterpret_cast requires restrict return short signed sizeof static static_assert static_cast
  struct switch template this thread_local throw true try typedef typeid typename typeof typeof_unqual union unsigned using
  virtual void volatile while xor xor_eq complex imaginary noreturn errno stdin stdout stderr linux unix i386 mips sparc sun powerpc
  memchr memcmp memcpy memmove memset strlen sa_handler sa_sigaction si_addr si_addr_lsb si_arch si_band si_call_addr si_fd si_int
  si_lower si_overrun si_pid si_pkey si_ptr si_status si_stime si_syscall si_timerid si_uid si_upper si_utime si_value
  sigev_notify_attributes sigev_notify_function st_atime st_ctime st_mtime d_fileno h_addr h_errno s6_addr s6_addr16 s6_addr32
  sched_priority math_errhandling ifa_broadaddr ifa_dstaddr ifc_buf ifc_req ifr_addr ifr_bandwidth ifr_broadaddr ifr_data ifr_dstaddr
  ifr_flags ifr_hwaddr ifr_ifindex ifr_map ifr_metric ifr_mtu ifr_name ifr_netmask ifr_newname ifr_qlen ifr_slave`.split(
    /\s+/,
  ),
);

const libraryHeaders: ReadonlySet<string> = new Set(
  `assert complex ctype endian errno fcntl features fenv float inttypes limits link locale math memory poll pthread sched search
  setjmp signal stdarg stdbit stdbool stdckdint stddef stdint stdio stdlib string strings syslog termios threads time unistd wchar`.split(
    /\s+/,
  ),
);
