/** The time for one answer. The first one includes the adapter's start, so it must be enough for a JVM. */
export const defaultTimeoutSeconds: number = 10;

/** A day is enough for a session in a debugger, and fits a timer. */
export const timeoutSecondsMax: number = 86_400;

/** Timeouts outside the known failures after which a run stops, because thousands of them would take hours. */
export const timeoutsMax: number = 10;

/** Bytes in a line of the adapter. It bounds the memory for an adapter that prints without end. */
export const lineBytesMax: number = 67_108_864;

/** Lines of other output that are shown for each process, so that a printing loop cannot flood a log. */
export const noiseLinesMax: number = 20;

/** Characters of a value in a report. Some vectors have 64 KiB. */
export const shownLengthMax: number = 200;

/** Bytes that a compiler may print. The warnings about a large schema exceed the 1 MiB that Node allows by default. */
export const compilerOutputBytesMax: number = 67_108_864;

/** How long a conversation gives a wrong message or event to come. A slower one is missed, but no right one fails. */
export const settleMs: number = 200;

/** The time limit of a call or handler that must exceed it. A busy machine must still send or start it within that time. */
export const deadlineMs: number = 500;

/** Bytes that a side without backpressure takes. It is above the runtimes' limits and the kernel's buffers together. */
export const floodBytesMax: number = 67_108_864;

/** The widest range of ids that a conversation uses up. */
export const wrappingIdsMax: number = 1_000;

/** The values that a counter needs before a DEALER takes its flow. */
export const counterValuesMin: number = 65_536;
