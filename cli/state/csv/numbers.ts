export type DecimalMark = "." | ",";

/** One way to read the text of a number. */
export interface Reading {
  /** As in JSON. */
  readonly number: string;
  /** The decimal mark that this reading assumes; `undefined` if the text is the same number with both. */
  readonly mark: DecimalMark | undefined;
}

/** Returns no reading if the text is not a number, and two if it depends on the locale, as 1,234 does. */
export function readingsOf(text: string): readonly Reading[] {
  if (/^(?:0|-?[1-9]\d*)$/.test(text)) return [{ number: text, mark: undefined }];
  const [withPoint, withComma] = [numberOf(text, "."), numberOf(text, ",")];
  if (withPoint === withComma) return withPoint === undefined ? [] : [{ number: withPoint, mark: undefined }];
  return [
    ...(withPoint === undefined ? [] : [{ number: withPoint, mark: "." } as const]),
    ...(withComma === undefined ? [] : [{ number: withComma, mark: "," } as const]),
  ];
}

/**
 * An instant in ISO 8601, in a unit with this many digits after the second; `undefined` outside the years 0 to 9999.
 */
export function instantText(value: bigint, digits: number): string | undefined {
  const perSecond = 10n ** BigInt(digits);
  const fraction = ((value % perSecond) + perSecond) % perSecond;
  const date = new Date(Number((value - fraction) / perSecond) * 1000);
  if (!(date.getUTCFullYear() >= 0 && date.getUTCFullYear() <= 9999)) return undefined;
  return `${date.toISOString().slice(0, 19)}${digits === 0 ? "" : `.${String(fraction).padStart(digits, "0")}`}Z`;
}

/** `undefined` unless the text is a real time in ISO 8601 with an offset, and no finer than the unit. */
export function instantOf(text: string, digits: number): bigint | undefined {
  const [, day, minute, second = "00", fraction = "", sign, hours = "0", minutes = "0"] = INSTANT.exec(text) ?? [];
  const local = `${day}T${minute}:${second}.000Z`;
  const ms = Date.parse(local);
  // `Date.parse` takes 30 February for a day in March.
  if (Number.isNaN(ms) || new Date(ms).toISOString() !== local || /[1-9]/.test(fraction.slice(digits)))
    return undefined;
  const offsetSeconds = (sign === "-" ? -60 : 60) * (Number(hours) * 60 + Number(minutes));
  const units = BigInt(fraction.slice(0, digits).padEnd(digits, "0"));
  return BigInt(ms / 1000 - offsetSeconds) * 10n ** BigInt(digits) + units;
}

function numberOf(text: string, mark: DecimalMark): string | undefined {
  const match = NUMBER[mark].exec(text);
  const [, sign = "", whole = "", fraction = "", exponent = ""] = match ?? [];
  if (whole === "" && fraction === "") return undefined;
  // No program groups the digits before an exponent, so 3,154e22 has a decimal comma.
  if (/\D/.test(whole) && (exponent !== "" || !GROUPED.test(whole))) return undefined;
  const digits = whole.replace(/\D/g, "").replace(/^0+/, "") || "0";
  return `${sign === "" || sign === "+" ? "" : "-"}${digits}${fraction && `.${fraction}`}${exponent}`;
}

const NUMBER: Readonly<Record<DecimalMark, RegExp>> = {
  ".": /^([-+−]?)([\d,'’ \u00a0\u202f]*)(?:\.(\d+))?(e[-+]?\d+)?$/i,
  ",": /^([-+−]?)([\d.'’ \u00a0\u202f]*)(?:,(\d+))?(e[-+]?\d+)?$/i,
};
/** Groups of three digits, or of two before the last one, as in India. */
const GROUPED = /^[1-9]\d{0,2}(\D)(?:\d{3}\1)*\d{3}$|^[1-9]\d?,(?:\d\d,)+\d{3}$/;
const INSTANT =
  /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(?::(\d\d)(?:[.,](\d+))?)? ?(?:Z|UTC|([-+])([01]\d|2[0-3])(?::?([0-5]\d))?)$/i;
