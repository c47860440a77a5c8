import { createHash } from 'node:crypto';

/** For Node.js, whose own limit is below that of the proxy. */
export const HEADER_ROOM = 128 * 1024;

/** For "/headers/N", returns N headers with 32 KiB in all. Like tokens, they are hard to compress. */
export function manyHeaders(path: string): Record<string, string> {
  const count = Number(path.split('/').at(-1));
  const header = (_: unknown, index: number): [string, string] => {
    const name = `x-${index}`;
    const length = Math.ceil((32 * 1024) / count) - `${name}: \r\n`.length;
    return [name, createHash('shake256', { outputLength: length }).update(name).digest('base64').slice(0, length)];
  };
  return Object.fromEntries(Array.from({ length: count }, header));
}
