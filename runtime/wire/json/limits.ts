/** The limits of readers of JSON. The runtimes for Python and Go have the same numbers. */

/** Bytes of a JSON text, or characters of a string. Twice what the payload of a frame of 64 MiB takes in hexadecimal. */
export const jsonSizeMax: number = 268_435_456;

/**
 * Values in a JSON text. Small ones take dozens of times their size in memory, and a reader needs a second for this
 * many.
 */
export const jsonValuesMax: number = 4_194_304;

/** Arrays and objects inside one another. A type of the greatest `depth`, 100, can take five for each of its levels. */
export const jsonDepthMax: number = 512;
