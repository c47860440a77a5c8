/**
 * Recognizes from an engine's error message why a registry has refused a pull. The wording depends on the engine's
 * version and image store.
 */

/** The containerd store drops the code of a registry's error, such as "denied: ". So its messages are listed too. */
const RATE_LIMIT = /toomanyrequests|too many requests|HTTP 429|pull rate limit|: rate exceeded/i;
const LOGIN = [
  /no basic auth credentials|unauthorized|authentication required|access denied|: 403 Forbidden/i,
  /\bdenied: |: denied$/im,
  /access to the (requested )?resource|access forbidden|authorization token has expired/i,
];

/** Whether the registry has had too many requests from this address or login. */
export const isRateLimited = (error: string): boolean => RATE_LIMIT.test(error);

/**
 * Whether the registry requires a login, or rejects the given one. Many registries answer the same way if the image
 * does not exist.
 */
export const wantsLogin = (error: string): boolean => LOGIN.some((words) => words.test(error));
