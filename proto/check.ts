/**
 * Combinators that validate messages from other programs, which may contain anything. A table given to `fields` must
 * have a row for every field of its message, so a new field does not compile without a check.
 */
import { isIP } from 'node:net';

export interface FieldViolation {
  /** Path of the field, such as "containers.mac". */
  field: string;
  /** The start of the value, on one line. */
  value: string;
  expected: string;
}

/** Returns what is wrong with a value, or undefined if it is valid. */
export type FieldCheck<T> = (value: T, field: string) => FieldViolation | undefined;

const DISPLAY_CHARS_MAX = 64;

/** Formats a value for logs and errors: truncated, without control characters or broken surrogate pairs. */
export function formatForDisplay(value: unknown): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) ?? String(value));
  const printable = text.slice(0, DISPLAY_CHARS_MAX).replace(/[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu, '?');
  return text.length > DISPLAY_CHARS_MAX ? `${printable}…` : printable;
}

export const rule =
  <T>(expected: string, isValid: (value: T) => boolean): FieldCheck<T> =>
  (value, field) =>
    isValid(value) ? undefined : { field, value: formatForDisplay(value), expected };

/** For values that are always valid, such as booleans. */
export const anything: FieldCheck<unknown> = () => undefined;

export function fields<M extends object>(checks: { readonly [F in keyof M]-?: FieldCheck<M[F]> }): FieldCheck<M> {
  const names = Object.keys(checks) as (keyof M & string)[];
  return (value, field) => {
    for (const name of names) {
      const violation = checks[name](value[name], field === '' ? name : `${field}.${name}`);
      if (violation) return violation;
    }
    return undefined;
  };
}

/** Checks a message that may be missing. */
export const optional =
  <M>(check: FieldCheck<M>): FieldCheck<M | null | undefined> =>
  (value, field) =>
    value === null || value === undefined ? undefined : check(value, field);

export const list =
  <T>(check: FieldCheck<T>, max: number): FieldCheck<readonly T[]> =>
  (values, field) => {
    if (values.length > max) return { field, value: `${values.length} of them`, expected: `${max} at most` };
    for (const value of values) {
      const violation = check(value, field);
      if (violation) return violation;
    }
    return undefined;
  };

export const oneOf = (allowed: readonly string[]): FieldCheck<string> =>
  rule(`one of ${allowed.join(', ')}`, (value) => allowed.includes(value));

export const integerBetween = (min: number, max: number): FieldCheck<number> =>
  rule(`a whole number from ${min} to ${max}`, (n) => Number.isSafeInteger(n) && n >= min && n <= max);

/** Any text of at most `max` bytes. */
export const textUpTo = (max: number): FieldCheck<string> =>
  rule(`${max} bytes at most`, (text) => Buffer.byteLength(text) <= max);

/** Text on one line, of at most `max` bytes. */
export const plainText = (max: number): FieldCheck<string> =>
  rule(
    `text of ${max} bytes at most, without control characters`,
    (text) => !/\p{Cc}/u.test(text) && Buffer.byteLength(text) <= max,
  );

export const orEmpty =
  (check: FieldCheck<string>): FieldCheck<string> =>
  (text, field) =>
    text === '' ? undefined : check(text, field);

/** Rejects IPv6 zone ids, such as "%eth0", which only have a meaning on their own host. */
export const isAddress = (text: string): boolean => isIP(text) !== 0 && !text.includes('%');
export const address = rule('an IP address without a zone', isAddress);
export const ipv4 = rule('an IPv4 address', (text: string) => isIP(text) === 4);

export const subnet = rule('a subnet, as in 10.0.1.0/24', (text: string) => {
  const [, host = '', prefix] = /^([^/]+)\/(\d{1,3})$/.exec(text) ?? [];
  return isAddress(host) && Number(prefix) <= (isIP(host) === 4 ? 32 : 128);
});

/** A unicast MAC address. The lowest bit of the first byte would mark it as multicast (IEEE 802). */
export const hardwareAddress = rule('a hardware address of six pairs, as in 02:42:0a:00:01:05', (text: string) =>
  /^[0-9a-f][02468ace](?::[0-9a-f]{2}){5}$/i.test(text),
);

/** 32 bytes in base64, as WireGuard's tools write keys. */
export const wireguardKey = rule('a WireGuard key in base64', (text: string) =>
  /^[0-9A-Za-z+/]{42}[AEIMQUYcgkosw048]=$/.test(text),
);

/** An id in the cluster, or two with a separator between them. */
export const id = rule('an id', (text: string) => /^[\w.-]{1,128}$/.test(text));
/**
 * The key of a record that managers send to nodes: two or three parts with slashes between them, such as
 * "TASK/NETWORK".
 */
export const key = rule('a key', (text: string) => /^[\w.:-]{1,128}(?:\/[\w.:-]{1,128}){1,2}$/.test(text));
/** A word without white space, such as a name that a DNS client looks up. */
export const name = rule('a name without white space', (text: string) => /^[^\s\p{Cc}]{1,255}$/u.test(text));
