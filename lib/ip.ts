/** IPv4 and IPv6 addresses and subnets as numbers. Pure functions. */
import { isIPv4, isIPv6 } from 'node:net';

export type IpFamily = 4 | 6;

export interface IpAddress {
  family: IpFamily;
  value: bigint;
}

/** A subnet or a part of one: 2^(bits - prefix) addresses from `base` on. */
export interface IpBlock {
  family: IpFamily;
  base: bigint;
  prefix: number;
}

export const getAddressBits = (family: IpFamily): number => (family === 4 ? 32 : 128);

/** Returns undefined for an invalid address, and for an IPv6 address with a zone. */
export function parseIpAddress(text: string): IpAddress | undefined {
  if (isIPv4(text)) return { family: 4, value: parseIpv4Value(text) };
  if (!isIPv6(text) || text.includes('%')) return undefined;
  const dotted = /^(.*:)(\d+\.\d+\.\d+\.\d+)$/.exec(text);
  const plain = dotted ? `${dotted[1]}${formatHexPair(parseIpv4Value(dotted[2] ?? ''))}` : text;
  const [head = '', tail] = plain.split('::');
  const left = head === '' ? [] : head.split(':');
  const right = tail === undefined || tail === '' ? [] : tail.split(':');
  const zeros = Array.from({ length: 8 - left.length - right.length }, () => '0');
  const value = [...left, ...zeros, ...right].reduce((sum, part) => (sum << 16n) | BigInt(`0x${part}`), 0n);
  return { family: 6, value };
}

function parseIpv4Value(text: string): bigint {
  let value = 0;
  let part = 0;
  for (const char of text) {
    if (char !== '.') part = part * 10 + Number(char);
    else {
      value = (value + part) * 256;
      part = 0;
    }
  }
  return BigInt(value + part);
}
const formatHexPair = (value: bigint): string => `${(value >> 16n).toString(16)}:${(value & 0xffffn).toString(16)}`;

/** Whether a port published at this address is published at all addresses of its host: "0.0.0.0", "::" or "". */
export const isWildcardAddress = (text: string): boolean => text === '' || parseIpAddress(text)?.value === 0n;

/** Formats IPv6 by RFC 5952: "::" replaces the longest run of zeros. */
export function formatIpAddress({ family, value }: IpAddress): string {
  const size = family === 4 ? 8n : 16n;
  const parts: bigint[] = [];
  for (let at = BigInt(getAddressBits(family)) - size; at >= 0n; at -= size)
    parts.push((value >> at) & ((1n << size) - 1n));
  if (family === 4) return parts.join('.');
  const text = parts.map((part) => part.toString(16)).join(':');
  const zeroRuns = [...text.matchAll(/(?:^|:)(0(?::0)+)(?=:|$)/g)];
  const longest = zeroRuns.reduce<string>((best, [, run = '']) => (run.length > best.length ? run : best), '');
  if (longest === '') return text;
  const at = `:${text}:`.indexOf(`:${longest}:`);
  return text.slice(0, Math.max(0, at - 1)) + '::' + text.slice(at + longest.length + 1);
}

/** Splits "10.0.1.5/24" into its two parts. Returns undefined if it is invalid. */
export function parseCidr(text: string): { address: IpAddress; prefix: number } | undefined {
  const match = /^([^/]+)\/(\d{1,3})$/.exec(text);
  const address = match && parseIpAddress(match[1] ?? '');
  const prefix = Number(match?.[2]);
  return address && prefix <= getAddressBits(address.family) ? { address, prefix } : undefined;
}

/** Returns the subnet that contains the address. */
export function toIpBlock({ address, prefix }: { address: IpAddress; prefix: number }): IpBlock {
  const { family, value } = address;
  const hostBits = BigInt(getAddressBits(family) - prefix);
  return { family, base: (value >> hostBits) << hostBits, prefix };
}

/** Parses a subnet. Returns undefined if it is invalid, or if the bits after the prefix are not zero. */
export function parseBlock(text: string): IpBlock | undefined {
  const parsed = parseCidr(text);
  const block = parsed && toIpBlock(parsed);
  return block && block.base === parsed.address.value ? block : undefined;
}

export function formatBlock({ family, base, prefix }: IpBlock): string {
  return `${formatIpAddress({ family, value: base })}/${prefix}`;
}

export const countBlockAddresses = ({ family, prefix }: IpBlock): bigint =>
  1n << BigInt(getAddressBits(family) - prefix);

export function blockContains(block: IpBlock, { family, value }: IpAddress): boolean {
  return family === block.family && value >= block.base && value < block.base + countBlockAddresses(block);
}

export function blocksOverlap(a: IpBlock, b: IpBlock): boolean {
  return a.family === b.family && a.base < b.base + countBlockAddresses(b) && b.base < a.base + countBlockAddresses(a);
}

export const isBlockWithin = (inner: IpBlock, outer: IpBlock): boolean =>
  inner.prefix >= outer.prefix && blockContains(outer, { family: inner.family, value: inner.base });

/** Returns "10.0.1.5" for "10.0.1.5/24". */
export const stripPrefixLength = (text: string): string => text.replace(/\/.*$/, '');

/**
 * Returns the subnet that contains "10.0.1.5/24". An address without a prefix is a subnet with one address. Returns
 * undefined for invalid text.
 */
export function parseSubnet(text: string): IpBlock | undefined {
  const bareAddress = parseIpAddress(text);
  const parsed = bareAddress ? { address: bareAddress, prefix: getAddressBits(bareAddress.family) } : parseCidr(text);
  return parsed && toIpBlock(parsed);
}

export function containsAddress(subnet: string, address: string): boolean {
  const [outer, inner] = [parseSubnet(subnet), parseSubnet(address)];
  return outer !== undefined && inner !== undefined && isBlockWithin(inner, outer);
}

/** Formats an address like the kernel's tools. Other text is returned unchanged. */
export function canonicalizeAddress(text: string): string {
  const address = parseIpAddress(text);
  return address ? formatIpAddress(address) : text;
}

/** Formats a subnet like the kernel's tools, with the host bits set to zero. Other text is returned unchanged. */
export function canonicalizeSubnet(text: string): string {
  const subnet = parseSubnet(text);
  return subnet ? formatBlock(subnet) : text;
}
