/** Derives what is wrong with a node's reverse proxy from the status that the node reports. */
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { Node } from '../../proto/types.js';

export interface ProxyProblem {
  /**
   * `outdated`: the proxy serves, but has not applied all changes. `blocked`: it serves, but visitors cannot connect to
   * it.
   */
  kind: 'failed' | 'outdated' | 'blocked';
  /** A phrase that continues "its proxy". */
  summary: string;
  /** The reason, which may quote the proxy or the engine. */
  reason: string;
}

export const BLOCKED_SUMMARY = 'is closed to visitors';

/** Returns undefined for a node that is down, since its last report is outdated. */
export const findProxyProblem = ({ description, status }: Node): ProxyProblem | undefined =>
  description?.proxy && status.state !== 'down' ? toProxyProblem(description.proxy) : undefined;

/**
 * An `obstacle` is something that keeps visitors from a working proxy, such as a firewall. It is no problem if it may
 * be intended, as when only a load balancer gets through.
 */
export function toProxyProblem(proxy: ProxyStatus): ProxyProblem | undefined {
  const { obstacle } = proxy;
  if (proxy.state !== 'failed' && proxy.problem === '')
    return obstacle?.may_be_intended === false
      ? { kind: 'blocked', summary: BLOCKED_SUMMARY, reason: `${obstacle.cause}. ${obstacle.advice}` }
      : undefined;
  return proxy.state === 'serving'
    ? { kind: 'outdated', summary: 'serves an outdated configuration', reason: proxy.problem }
    : { kind: 'failed', summary: 'has failed', reason: proxy.problem };
}

/** Returns "its proxy has failed: port 80 is in use". */
export const describeProxyProblem = ({ summary, reason }: ProxyProblem): string =>
  `its proxy ${summary}${reason && `: ${reason}`}`;
