/** What is wrong with a node's proxy, by its own report. */
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { Node } from '../../proto/types.js';

export interface ProxyTrouble {
  /** `outdated`: it serves, but not all changes are in force. `blocked`: it serves, but visitors are refused. */
  kind: 'failed' | 'outdated' | 'blocked';
  /** Continues "its proxy". */
  what: string;
  /** It may quote the proxy or the engine. */
  why: string;
}

export const BLOCKED = 'is closed to visitors';

/** A node that is down has none, since its report is old. */
export const proxyTrouble = ({ description, status }: Node): ProxyTrouble | undefined =>
  description?.proxy && status.state !== 'down' ? reportedTrouble(description.proxy) : undefined;

export function reportedTrouble(proxy: ProxyStatus): ProxyTrouble | undefined {
  const { obstacle } = proxy;
  if (proxy.state !== 'failed' && proxy.problem === '')
    return obstacle?.may_be_intended === false
      ? { kind: 'blocked', what: BLOCKED, why: `${obstacle.cause}. ${obstacle.advice}` }
      : undefined;
  return proxy.state === 'serving'
    ? { kind: 'outdated', what: 'serves an outdated configuration', why: proxy.problem }
    : { kind: 'failed', what: 'has failed', why: proxy.problem };
}

/** Returns "its proxy has failed: port 80 is in use". */
export const proxyNotice = ({ what, why }: ProxyTrouble): string => `its proxy ${what}${why && `: ${why}`}`;
