/** Positions and fingerprints in a database's WAL. Pure. */

const POSITION = /^([\dA-F]{1,8})\/([\dA-F]{1,8})$/;

/** Whether the text is a WAL position (LSN), such as "0/3000148". */
export const isWalPosition = (text: string): boolean => POSITION.test(text);

/** Returns the number of bytes before a position. An unknown position ("") sorts before all others. */
export function parseWalOffset(position: string): bigint {
  const [, high = '0', low = '0'] = POSITION.exec(position) ?? [];
  return BigInt(`0x${high}${low.padStart(8, '0')}`);
}

export const pickFurtherPosition = (a: string, b: string): string => (parseWalOffset(b) > parseWalOffset(a) ? b : a);

/**
 * A checksum of the last bytes of the WAL, which distinguishes one history of a database from another. A database that
 * was reset to an earlier state writes different bytes at the same positions. Once it has reached its old position
 * again, the position alone does not reveal the reset.
 */
export interface WalFingerprint {
  segment: string;
  /** The offset in the segment at which the WAL ended. */
  end: number;
  /** The SHA-256 of the bytes in `getFingerprintRange`, in hex. */
  digest: string;
}

/**
 * The most bytes that a fingerprint covers. That is a whole segment of the usual size, since a shorter range at the end
 * of a segment might hold only the zeros that follow a WAL switch.
 */
export const FINGERPRINT_BYTES_MAX = 16 * 2 ** 20;

export function getFingerprintRange({ end }: Pick<WalFingerprint, 'end'>): { start: number; length: number } {
  const length = Math.min(end, FINGERPRINT_BYTES_MAX);
  return { start: end - length, length };
}

/** The resulting strings sort by their position in the WAL. */
export const formatFingerprint = ({ segment, end, digest }: WalFingerprint): string =>
  `${segment}-${String(end).padStart(10, '0')}-${digest}`;

/** Returns undefined if the text is not a fingerprint. */
export function parseFingerprint(text: string): WalFingerprint | undefined {
  const [, segment, end, digest] = /^([\dA-F]{24})-(\d{10})-([\da-f]{64})$/.exec(text) ?? [];
  return segment && digest ? { segment, end: Number(end), digest } : undefined;
}
