/** Recognizes why a registry refused, in an engine's error. The wording depends on the engine's version and store. */

/** The containerd store drops the code of a registry's error, such as "denied: ". So its messages are listed too. */
const RATE_LIMIT = /toomanyrequests|too many requests|HTTP 429|pull rate limit|: rate exceeded/i;
const LOGIN = [
  /no basic auth credentials|unauthorized|authentication required|access denied|: 403 Forbidden/i,
  /\bdenied: |: denied$/im,
  /access to the (requested )?resource|access forbidden|authorization token has expired/i,
];

/** Whether the registry has had too many requests from this address or login. */
export const isRateLimited = (error: string): boolean => RATE_LIMIT.test(error);

/** Whether the registry asks for a login, or for a better one. Many answer the same if they do not have the image. */
export const wantsLogin = (error: string): boolean => LOGIN.some((words) => words.test(error));
