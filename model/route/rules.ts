/**
 * The optional rules of an HTTP route, which the reverse proxy applies: allowed client IP ranges (`allow`), basic
 * authentication (`users`), the rate limit, and the stripping of the route's URL path prefix from requests. Pure.
 */
import type { RateLimit } from '../../proto/gen/swarm/v1/RateLimit.js';
import type { Route } from '../../proto/types.js';

/** Whether the route only admits certain networks or users. */
export const isPrivateRoute = ({ allow, users }: Route): boolean => allow.length > 0 || users !== null;

/** Whether the route rejects some requests, by access control or by a rate limit. */
export const isGuardedRoute = (route: Route): boolean => isPrivateRoute(route) || route.rate !== null;

/** Returns the URL path below which the tasks get the route's requests. */
export const getBackendPath = ({ path, strip_path }: Route): string => (strip_path ? '' : path);

export const RATE_UNITS = { s: 1, m: 60, h: 3_600 } as const;

/** Parses "100/s", "100/min" or "100r/m". Returns undefined for other text. */
export function parseRate(text: string): RateLimit | undefined {
  const [, requests, unit = ''] =
    /^(\d+)\s*r?\s*\/\s*(s|sec|second|m|min|minute|h|hour)$/.exec(text.trim().toLowerCase()) ?? [];
  const seconds = Object.entries(RATE_UNITS).find(([letter]) => unit.startsWith(letter))?.[1];
  return seconds === undefined ? undefined : { requests: Number(requests), seconds };
}

export const formatRate = ({ requests, seconds }: RateLimit): string =>
  `${requests}/${Object.entries(RATE_UNITS).find(([, length]) => length === seconds)?.[0] ?? `${seconds}s`}`;

/**
 * Returns the rules as options in the one-line syntax of a route, such as "rate=10/s". `hold_off` means that requests
 * get 503 at once while no task serves, instead of waiting.
 */
export const formatRuleOptions = ({ allow, users, rate, strip_path, retry, hold_off, compress }: Route): string[] => [
  ...(allow.length > 0 ? [`allow=${allow.join(',')}`] : []),
  ...(users ? [`users=${users.secret_name}`] : []),
  ...(rate ? [`rate=${formatRate(rate)}`] : []),
  ...(strip_path ? ['strip=true'] : []),
  ...(retry ? ['retry=true'] : []),
  ...(hold_off ? ['hold=false'] : []),
  ...(compress === 'unset' ? [] : [`compress=${compress === 'on'}`]),
];
