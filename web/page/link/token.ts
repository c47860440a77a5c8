/**
 * Manages this browser's sign-in token. The token is kept in localStorage, since a cookie would also be sent to other
 * ports of the host.
 */
import { SIGN_IN_PATH, type SignedIn } from '../../protocol/messages.js';

const KEY = 'swarm-ts.token';

export const storedToken = (): string | null => localStorage.getItem(KEY);

/** Calls `listener` when another tab signs in or out. */
export function onOtherToken(listener: () => void): void {
  addEventListener('storage', ({ key }) => key === KEY && listener());
}

/** Returns the one-time token of the sign-in link that opened this tab, and removes it from the URL. */
export function takeLinkToken(): string | undefined {
  const token = /^#token=([\w-]+)/.exec(location.hash)?.[1];
  if (token !== undefined) history.replaceState(history.state, '', location.pathname + location.search);
  return token;
}

/** `refused`: the server has rejected the token. `failed`: the token cannot be checked right now. */
export type SignInResult = { is: 'accepted' } | { is: 'refused' | 'failed'; why: string };

export const redeem = (linkToken: string): Promise<SignInResult> =>
  ask('POST', linkToken, async (response) => localStorage.setItem(KEY, ((await response.json()) as SignedIn).token));

export const check = (token: string): Promise<SignInResult> => ask('GET', token);

export async function signOut(token: string): Promise<SignInResult> {
  const answer = await ask('DELETE', token);
  if (answer.is !== 'failed') localStorage.removeItem(KEY);
  return answer;
}

const TIMEOUT_MS = 10_000;

async function ask(method: string, token: string, read?: (response: Response) => Promise<void>): Promise<SignInResult> {
  try {
    const headers = { authorization: `Bearer ${token}` };
    const response = await fetch(SIGN_IN_PATH, { method, headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (response.ok) return (await read?.(response), { is: 'accepted' });
    // Our server sends its errors as plain text. A proxy's error page is not fit to be shown as a message.
    const isOwn = response.headers.get('content-type')?.startsWith('text/plain');
    const why = isOwn ? (await response.text()).trim() : `a proxy has answered with status ${response.status}`;
    return { is: response.status === 401 ? 'refused' : 'failed', why };
  } catch {
    return { is: 'failed', why: `${location.host} does not answer` };
  }
}
