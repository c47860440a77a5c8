/**
 * Recognizes from an engine's error message why a registry has refused a pull. The wording depends on the engine's
 * version and image store.
 */

/**
 * With the containerd image store, the engine drops the code of a registry's error, such as "denied: ". So the patterns
 * also match the texts that follow these codes.
 */
const RATE_LIMIT_PATTERN = /toomanyrequests|too many requests|HTTP 429|pull rate limit|: rate exceeded/i;
const LOGIN_PATTERNS = [
  /no basic auth credentials|unauthorized|authentication required|access denied|: 403 Forbidden/i,
  /\bdenied: |: denied$/im,
  /access to the (requested )?resource|access forbidden|authorization token has expired/i,
];

/** Whether the registry has had too many requests from this address or login. */
export const isRateLimited = (error: string): boolean => RATE_LIMIT_PATTERN.test(error);

/**
 * Whether the registry requires a login, or rejects the given one. Many registries answer the same way if the image
 * does not exist.
 */
export const isLoginRequired = (error: string): boolean => LOGIN_PATTERNS.some((pattern) => pattern.test(error));
