/** The rules of routes: whom they keep out, and which paths their tasks get. Pure. */
import type { RateLimit } from '../../proto/gen/swarm/v1/RateLimit.js';
import type { Route } from '../../proto/types.js';

/** Whether the route is closed to strangers. */
export const isPrivate = ({ allow, users }: Route): boolean => allow.length > 0 || users !== null;

/** Whether the route refuses some requests. */
export const isGuarded = (route: Route): boolean => isPrivate(route) || route.rate !== null;

/** Whether a proxy that knows no rules would serve the route wrongly. */
export const hasRules = (route: Route): boolean => isGuarded(route) || route.strip_path;

/** Returns the path below which the tasks get the route's requests. */
export const pathAtTasks = ({ path, strip_path }: Route): string => (strip_path ? '' : path);

export const RATE_UNITS = { s: 1, m: 60, h: 3_600 } as const;

/** Reads "100/s", "100/min" or "100r/m". Undefined: it is no such text. */
export function parseRate(text: string): RateLimit | undefined {
  const [, requests, unit = ''] =
    /^(\d+)\s*r?\s*\/\s*(s|sec|second|m|min|minute|h|hour)$/.exec(text.trim().toLowerCase()) ?? [];
  const seconds = Object.entries(RATE_UNITS).find(([letter]) => unit.startsWith(letter))?.[1];
  return seconds === undefined ? undefined : { requests: Number(requests), seconds };
}

export const formatRate = ({ requests, seconds }: RateLimit): string =>
  `${requests}/${Object.entries(RATE_UNITS).find(([, length]) => length === seconds)?.[0] ?? `${seconds}s`}`;

/** Returns the rules as options of the short form. */
export const rulesInWords = ({ allow, users, rate, strip_path, retry, hold_off }: Route): string[] => [
  ...(allow.length > 0 ? [`allow=${allow.join(',')}`] : []),
  ...(users ? [`users=${users.secret_name}`] : []),
  ...(rate ? [`rate=${formatRate(rate)}`] : []),
  ...(strip_path ? ['strip=true'] : []),
  ...(retry ? ['retry=true'] : []),
  ...(hold_off ? ['hold=false'] : []),
];
