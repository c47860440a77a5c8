/** The token of this browser. It is in the origin's storage, since cookies would also go to other ports of the host. */
import { SIGN_IN_PATH, type SignedIn } from '../../protocol/messages.js';

const KEY = 'swarm-ts.token';

export const storedToken = (): string | null => localStorage.getItem(KEY);

/** Calls `listener` when another tab signs in or out. */
export function onOtherToken(listener: () => void): void {
  addEventListener('storage', ({ key }) => key === KEY && listener());
}

/** Returns the token of the link that has opened the page, and removes it from the address. */
export function takeLinkToken(): string | undefined {
  const token = /^#token=([\w-]+)/.exec(location.hash)?.[1];
  if (token !== undefined) history.replaceState(history.state, '', location.pathname + location.search);
  return token;
}

/** `refused`: the server knows that the token is no good. `failed`: it cannot tell at present. */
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
    // A proxy's error page is no sentence.
    const isOwn = response.headers.get('content-type')?.startsWith('text/plain');
    const why = isOwn ? (await response.text()).trim() : `a proxy has answered with status ${response.status}`;
    return { is: response.status === 401 ? 'refused' : 'failed', why };
  } catch {
    return { is: 'failed', why: `${location.host} does not answer` };
  }
}
