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
