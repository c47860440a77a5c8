/** A tar entry (pax format, POSIX.1-2001) is a header of one block, followed by its data padded to whole blocks. */
export const BLOCK_BYTES = 512;

/** The offset and length of a field in a header block. */
export interface TarField {
  at: number;
  length: number;
}

export const FIELDS = {
  name: { at: 0, length: 100 },
  mode: { at: 100, length: 8 },
  uid: { at: 108, length: 8 },
  gid: { at: 116, length: 8 },
  size: { at: 124, length: 12 },
  sum: { at: 148, length: 8 },
  type: { at: 156, length: 1 },
  link: { at: 157, length: 100 },
  magic: { at: 257, length: 6 },
  major: { at: 329, length: 8 },
  minor: { at: 337, length: 8 },
  prefix: { at: 345, length: 155 },
} as const satisfies Record<string, TarField>;

export const readField = (header: Buffer, { at, length }: TarField): string =>
  header.toString('latin1', at, at + length).replace(/\0.*$/s, '');

/** Checks the block's checksum. Also accepts pre-POSIX headers, which have no magic number. */
export const isHeader = (block: Buffer): boolean =>
  block.length === BLOCK_BYTES &&
  block[0] !== 0 &&
  parseInt(readField(block, FIELDS.sum), 8) === computeChecksum(block);

/** Adds up the header's bytes, with spaces in place of the checksum. */
export function computeChecksum(header: Buffer): number {
  const blanked = Buffer.from(header).fill(' ', FIELDS.sum.at, FIELDS.sum.at + FIELDS.sum.length);
  return blanked.reduce((total, byte) => total + byte, 0);
}
