/**
 * Manages this browser's sign-in token. The token is kept in localStorage, since a cookie would also be sent to other
 * ports of the host.
 */
import { SIGN_IN_PATH, type SignInResponse } from '../../protocol/messages.js';

const STORAGE_KEY = 'swarm-ts.token';
/** Begins the keys of what a sign-out deletes too. */
export const USER_DATA_PREFIX = 'swarm-ts.user.';

export const getStoredToken = (): string | null => localStorage.getItem(STORAGE_KEY);

/** Calls `listener` when another tab signs in or out. */
export function onTokenChange(listener: () => void): void {
  addEventListener('storage', ({ key }) => key === STORAGE_KEY && listener());
}

/** Returns the one-time token of the sign-in link that opened this tab, and removes it from the URL. */
export function takeLinkToken(): string | undefined {
  const token = /^#token=([\w-]+)/.exec(location.hash)?.[1];
  if (token !== undefined) history.replaceState(history.state, '', location.pathname + location.search);
  return token;
}

/** `refused`: the server has rejected the token. `failed`: the token cannot be checked right now. */
export type SignInResult = { is: 'accepted' } | { is: 'refused' | 'failed'; why: string };

export const redeemLinkToken = (linkToken: string): Promise<SignInResult> =>
  sendSignInRequest('POST', linkToken, async (response) =>
    localStorage.setItem(STORAGE_KEY, ((await response.json()) as SignInResponse).token),
  );

export const checkToken = (token: string): Promise<SignInResult> => sendSignInRequest('GET', token);

export async function signOut(token: string): Promise<SignInResult> {
  const result = await sendSignInRequest('DELETE', token);
  if (result.is === 'failed') return result;
  for (const key of Object.keys(localStorage))
    if (key === STORAGE_KEY || key.startsWith(USER_DATA_PREFIX)) localStorage.removeItem(key);
  return result;
}

const TIMEOUT_MS = 10_000;
/** A slow server may already have used up the link, and would refuse a second attempt. */
const REDEEM_TIMEOUT_MS = 180_000;

async function sendSignInRequest(
  method: string,
  token: string,
  onSuccess?: (response: Response) => Promise<void>,
): Promise<SignInResult> {
  try {
    const headers = { authorization: `Bearer ${token}` };
    const signal = AbortSignal.timeout(method === 'POST' ? REDEEM_TIMEOUT_MS : TIMEOUT_MS);
    const response = await fetch(SIGN_IN_PATH, { method, headers, signal });
    if (response.ok) return (await onSuccess?.(response), { is: 'accepted' });
    // Our server sends its errors as plain text. A proxy's error page is not fit to be shown as a message.
    const isFromOurServer = response.headers.get('content-type')?.startsWith('text/plain');
    const why = isFromOurServer
      ? (await response.text()).trim()
      : `a proxy has answered with status ${response.status}`;
    return { is: response.status === 401 ? 'refused' : 'failed', why };
  } catch {
    return { is: 'failed', why: `${location.host} does not answer` };
  }
}
