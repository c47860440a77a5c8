/** Figures and times in few letters. */
import type { Millis } from '../../../lib/clock.js';

/** The cluster's messages begin in lower case. Only known first words get a capital, since a name must keep its letters. */
const FIRST_WORD =
  /^(an?|the|this|these|there|in|it|its|no|not|all|most|some|only|cannot|invalid|nodes?|managers?|services?|stacks?|tasks?|jobs?|volumes?|networks?|ports?|secrets?|configs?|alerts|updates?|rollback|deploy|stopped|waiting|waits|another|somebody|internal|local)[ :]/;

export const sentenceCase = (text: string): string =>
  FIRST_WORD.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;

const SPANS = [
  ['d', 86_400_000, 2],
  ['h', 3_600_000, 1.5],
  ['min', 60_000, 1],
] as const;

/** Returns "40 s", "12 min", "5 h" or "3 d". */
export function spanText(span: Millis): string {
  const [unit, size] = SPANS.find(([, length, least]) => span >= length * least) ?? ['s', 1_000];
  return `${Math.round(span / size)}\u00a0${unit}`;
}

export function agoText(age: Millis): string {
  if (Math.abs(age) < 5_000) return 'just now';
  return age > 0 ? `${spanText(age)} ago` : `in ${spanText(-age)}`;
}

/** Keeps two or three digits, and all that stand before the point. */
export const rounded = (value: number): string =>
  String(value >= 100 ? Math.round(value) : Number(value.toPrecision(value >= 10 ? 3 : 2)));

/** Returns "1.5 GiB". */
export function bytesText(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  const power = Math.min(units.length - 1, Math.max(0, Math.floor(Math.log2(bytes || 1) / 10)));
  return `${rounded(bytes / 1024 ** power)}\u00a0${units[power]}`;
}

/** Returns "0.25 CPUs". */
export const cpusText = (cpus: number): string => `${rounded(cpus)}\u00a0${cpus === 1 ? 'CPU' : 'CPUs'}`;

export const countText = (count: number, noun: string): string =>
  `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
