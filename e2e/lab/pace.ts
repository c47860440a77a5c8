/** How long a poll pauses after a check that has failed. All times are in milliseconds. */
export type Pace = (check: number, waited: number) => number;

/** Checks take at most half of the time. */
export const steady: Pace = (check) => check;

/** A cluster that idles uses processor time too, so longer pauses would save nothing. */
const LONGEST_PAUSE = 3000;

/**
 * The pause grows with the wait, until checks take a tenth of the time. So a short wait ends soon, a check that starts
 * a command becomes rare, and a check that only reads a file stays frequent.
 */
export const backingOff: Pace = (check, waited) => Math.max(check, Math.min(waited / 2, 9 * check, LONGEST_PAUSE));
