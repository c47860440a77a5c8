/** Places in a database's write-ahead log (WAL). Pure. */

const POSITION = /^([\dA-F]{1,8})\/([\dA-F]{1,8})$/;

/** Whether it is a WAL position (LSN), such as "0/3000148". */
export const isPosition = (text: string): boolean => POSITION.test(text);

/** Returns the number of bytes before a position. An unknown one, "", comes before all. */
export function offsetOf(position: string): bigint {
  const [, high = '0', low = '0'] = POSITION.exec(position) ?? [];
  return BigInt(`0x${high}${low.padStart(8, '0')}`);
}

export const furtherOf = (a: string, b: string): string => (offsetOf(b) > offsetOf(a) ? b : a);

/**
 * Tells one history from another. A database that has gone back in time writes other bytes at the same positions, so
 * its position proves nothing once it has caught up.
 */
export interface Fingerprint {
  segment: string;
  /** The offset in the segment at which the WAL ended. */
  end: number;
  /** SHA-256 of the bytes that `rangeOf` names, in hex. */
  digest: string;
}

/** A whole segment of the usual size, since its end may be only the zeros that follow a switch. */
export const FINGERPRINT_BYTES_MAX = 16 * 2 ** 20;

export function rangeOf({ end }: Pick<Fingerprint, 'end'>): { start: number; length: number } {
  const length = Math.min(end, FINGERPRINT_BYTES_MAX);
  return { start: end - length, length };
}

/** These texts sort by their place in the WAL. */
export const fingerprintText = ({ segment, end, digest }: Fingerprint): string =>
  `${segment}-${String(end).padStart(10, '0')}-${digest}`;

/** Undefined: it is none. */
export function parseFingerprint(text: string): Fingerprint | undefined {
  const [, segment, end, digest] = /^([\dA-F]{24})-(\d{10})-([\da-f]{64})$/.exec(text) ?? [];
  return segment && digest ? { segment, end: Number(end), digest } : undefined;
}
