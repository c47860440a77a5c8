/**
 * The self-check before an ACME (Let's Encrypt) validation. Validations are rate-limited, so the leader first checks
 * whether the host name leads to this cluster's reverse proxies: it resolves the name, and requests a test challenge
 * from each address.
 */
import { formatShortList } from '../../../lib/short-list.js';
import { listPublicAddresses } from '../../../model/dns/addresses.js';
import { getNodeName } from '../../../model/node/name.js';
import { runsProxy } from '../../../model/route/settings.js';
import type { NodeAddress } from '../../../proto/gen/swarm/v1/NodeAddress.js';
import type { Node } from '../../../proto/types.js';
import { computeShortDigest } from '../outbound/digest.js';
import type { ChallengeProbeResult, ChallengeProbe } from './probe.js';

/** How many addresses of a host name are probed, and how many proxies. */
const PROBED_ADDRESSES_MAX = 8;
/** The `digest` of a self-check with the verdict `clear`. */
export const CLEAR_DIGEST = 'clear';

export interface SelfCheck {
  /**
   * - `clear`: every address answers as a proxy of this cluster.
   * - `unproven`: some addresses do not answer the leader. If that is due to NAT, they still answer the certificate
   *   authority.
   * - `doubtful`: a validation will fail, unless the authority has a different view of the network than the leader.
   * - `blocked`: a validation will fail.
   */
  verdict: 'clear' | 'unproven' | 'doubtful' | 'blocked';
  /** Says to users what is wrong. Empty if nothing is. */
  obstacle: string;
  /** A digest of the result. When it changes, a validation that has failed is worth retrying. */
  digest: string;
  nodeAddresses: NodeAddress[];
  /** Where the TXT record for DNS-01 goes. Unset: the challenge is HTTP-01. */
  proofName?: string;
}

export interface SelfCheckRequest {
  host: string;
  /** The thumbprint of the ACME account's key, which a proxy's answer to a challenge must contain. */
  thumbprint: string;
  nodes: readonly Node[];
  /**
   * Whether all proxies must be ready. Callers turn this off after a while, so that one broken proxy does not hold up
   * the certificate.
   */
  awaitsAll: boolean;
}

interface AddressResult {
  address: string;
  node: Node | undefined;
  /**
   * `right`: a proxy of this cluster has answered the test challenge. `wrong`: something else has. `silent`: nothing
   * has.
   */
  answer: ChallengeProbeResult;
}

const isUp = ({ status }: Node): boolean => status.state !== 'down';
const hasServingProxy = (node: Node): boolean => runsProxy(node) && node.description?.proxy?.state === 'serving';
const hasRightAnswer = ({ answer }: AddressResult): boolean => answer.is === 'right';
const findNodeByAddress = (address: string, nodes: readonly Node[]): Node | undefined => {
  // If a host has left and joined again, its former node has the same address. The node that is up is preferred.
  const matchingNodes = nodes.filter((node) =>
    [node.status.addr, node.description?.data_path_addr, ...listPublicAddresses(node)].includes(address),
  );
  return matchingNodes.find(isUp) ?? matchingNodes[0];
};

export const matchNodeAddresses = (addresses: readonly string[], nodes: readonly Node[]): NodeAddress[] =>
  addresses.flatMap((address) => {
    const node = findNodeByAddress(address, nodes);
    return node ? [{ address, node_id: node.id }] : [];
  });

export async function runSelfCheck(
  probe: ChallengeProbe,
  request: SelfCheckRequest,
  signal: AbortSignal,
): Promise<SelfCheck> {
  const { host, nodes } = request;
  const resolved = await probe.resolve(host, signal);
  const addresses = Array.isArray(resolved) ? resolved : [];
  const toSelfCheck = (verdict: SelfCheck['verdict'], obstacle: string): SelfCheck => ({
    verdict,
    obstacle,
    digest: verdict === 'clear' ? CLEAR_DIGEST : computeShortDigest([verdict, obstacle]),
    nodeAddresses: matchNodeAddresses(addresses, nodes),
  });
  if (Array.isArray(resolved) && addresses.length === 0)
    return toSelfCheck('blocked', `${host} has no address in DNS: add an A or AAAA record that leads to your nodes`);
  const serving = nodes.filter((node) => isUp(node) && hasServingProxy(node));
  if (serving.length === 0) return toSelfCheck('blocked', 'no proxy serves yet');

  const probeAll = (targets: readonly string[]): Promise<AddressResult[]> =>
    Promise.all(
      targets.slice(0, PROBED_ADDRESSES_MAX).map(async (address) => {
        return {
          address,
          node: findNodeByAddress(address, nodes),
          answer: await probe.requestChallenge(address, request, signal),
        };
      }),
    );
  const results = await probeAll(addresses);
  const isDirect = results.length > 0 && results.every((probed) => probed.node && hasRightAnswer(probed));
  // Unless the host name leads directly to the nodes, the proxies are probed too: behind a load balancer or NAT, the
  // authority's request may arrive at any of them.
  const proxyProblem = isDirect
    ? undefined
    : findProxyProblem(await probeAll(serving.map(({ status }) => status.addr)), request);
  if (proxyProblem !== undefined) return toSelfCheck('blocked', proxyProblem);
  if (!Array.isArray(resolved))
    return toSelfCheck('doubtful', `the leader cannot look up ${host} in DNS (${resolved.failure})`);
  return toSelfCheck(computeVerdict(results), describeObstacle(results));
}

function findProxyProblem(
  results: readonly AddressResult[],
  { nodes, awaitsAll }: SelfCheckRequest,
): string | undefined {
  const wrong = results.flatMap(({ node, answer }) => (node && answer.is === 'wrong' ? [node] : []));
  const starting = nodes.filter((node) => {
    return isUp(node) && runsProxy(node) && (node.description?.proxy?.state ?? 'starting') === 'starting';
  });
  const isAnyRight = results.some(hasRightAnswer);
  if (awaitsAll)
    return isAnyRight && wrong.length + starting.length === 0 ? undefined : 'the proxies are not ready yet';
  if (isAnyRight || wrong.length === 0) return undefined;
  return `port 80 of ${formatShortList(wrong.map(getNodeName).sort())} does not answer the challenge for this name`;
}

function computeVerdict(results: readonly AddressResult[]): SelfCheck['verdict'] {
  const failed = results.filter((probed) => !hasRightAnswer(probed));
  if (failed.length === 0) return 'clear';
  const isMisdirected = ({ node, answer }: AddressResult): boolean =>
    answer.is === 'wrong' || (!!node && isUp(node) && !hasServingProxy(node));
  const isDead = (probed: AddressResult): boolean => !hasRightAnswer(probed) && !!probed.node && !isUp(probed.node);
  // With one dead address among good ones, the authority may pick a good one.
  return failed.some(isMisdirected) || results.every(isDead) ? 'doubtful' : 'unproven';
}

function describeObstacle(results: readonly AddressResult[]): string {
  const clauses = results.flatMap(({ address, node, answer }) => {
    if (answer.is === 'right') return [];
    const lacksProxy = node && isUp(node) && !hasServingProxy(node);
    return [
      lacksProxy ? `${address}, where node ${getNodeName(node)} runs no proxy` : `${address}, which ${answer.how}`,
    ];
  });
  return clauses.length === 0 ? '' : `DNS leads to ${clauses.join(', and to ')}`;
}
