/**
 * Checks a host name before a TLS certificate is ordered for it, in the way that an ACME authority will for HTTP-01:
 * resolves the name, and requests the response to a challenge from its addresses. `thumbprint` identifies the key of
 * the cluster's ACME account.
 */
import { Resolver } from 'node:dns/promises';
import { isIP, isIPv6 } from 'node:net';
import type { Clock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { isLinkLocal } from '../../monitoring/channels/addresses.js';
import { getSystemErrorCode, sendOutboundRequest } from '../outbound/http.js';

/**
 * `right`: a proxy of this cluster has answered. `wrong`: something else has, or the address is not allowed. `silent`:
 * no HTTP response came. `how` continues a sentence that begins with the address.
 */
export type ChallengeProbeResult = { is: 'right' } | { is: 'wrong' | 'silent'; how: string };

export interface ChallengeProbe {
  /** Returns the sorted addresses, or the code of the name server's failure. */
  resolve(host: string, signal: AbortSignal): Promise<string[] | { failure: string }>;
  requestChallenge(
    address: string,
    challenge: { host: string; thumbprint: string },
    signal: AbortSignal,
  ): Promise<ChallengeProbeResult>;
}

const TOKEN = 'swarm-ts-checks-this-name-before-it-orders';

export class HttpChallengeProbe implements ChallengeProbe {
  readonly #clock: Clock;
  readonly #port: number;
  readonly #nameServer: string | undefined;

  constructor(clock: Clock, { port = 80, nameServer }: { port?: number; nameServer?: string } = {}) {
    this.#clock = clock;
    this.#port = port;
    this.#nameServer = nameServer;
  }

  /** Uses DNS only: /etc/hosts often has the host's own name, and the authority does not see that file. */
  async resolve(host: string, signal: AbortSignal): Promise<string[] | { failure: string }> {
    signal.throwIfAborted();
    const resolver = new Resolver({ timeout: limits.name_check_ms / 3, tries: 2 });
    if (this.#nameServer) resolver.setServers([this.#nameServer]);
    const cancel = (): void => resolver.cancel();
    signal.addEventListener('abort', cancel);
    const results = await Promise.allSettled([resolver.resolve4(host), resolver.resolve6(host)]);
    signal.removeEventListener('abort', cancel);
    signal.throwIfAborted();
    const addresses = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
    const codes = results.flatMap((result) =>
      result.status === 'rejected' ? [getSystemErrorCode(result.reason)] : [],
    );
    const failure = codes.find((code) => code !== 'ENOTFOUND' && code !== 'ENODATA');
    return addresses.length === 0 && failure !== undefined ? { failure } : addresses.sort();
  }

  async requestChallenge(
    address: string,
    challenge: { host: string; thumbprint: string },
    signal: AbortSignal,
  ): Promise<ChallengeProbeResult> {
    if (isLinkLocal({ address, family: isIP(address) })) return { is: 'wrong', how: 'is a link-local address' };
    const url = new URL(`http://${toUrlHost(address)}:${this.#port}/.well-known/acme-challenge/${TOKEN}`);
    const request = { headers: { host: toUrlHost(challenge.host) }, agent: false, signal };
    try {
      const bounds = { timeout: limits.name_check_ms, bytesMax: 1024 };
      const { status, text } = await sendOutboundRequest(this.#clock, url, { ...request, ...bounds });
      if (status === 200 && text.trimEnd() === `${TOKEN}.${challenge.thumbprint}`) return { is: 'right' };
      return { is: 'wrong', how: `answers on port 80, but not as a proxy of this cluster (status ${status})` };
    } catch (error) {
      signal.throwIfAborted();
      const how = getSystemErrorCode(error) === 'ECONNREFUSED' ? 'refuses connections' : 'does not answer the leader';
      return { is: 'silent', how: `${how} on port 80` };
    }
  }
}

const toUrlHost = (host: string): string => (isIPv6(host) ? `[${host}]` : host);
