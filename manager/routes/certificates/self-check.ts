/**
 * The self-check: before the leader uses up one of the ACME authority's rate-limited validations, it checks whether the
 * host name leads to this cluster's proxies.
 */
import { someOf } from '../../../lib/some-of.js';
import { addressesOf } from '../../../model/dns/addresses.js';
import { nodeName } from '../../../model/node/name.js';
import { runsProxy } from '../../../model/route/settings.js';
import type { NodeAddress } from '../../../proto/gen/swarm/v1/NodeAddress.js';
import type { Node } from '../../../proto/types.js';
import { digestOf } from '../outbound/digest.js';
import type { Answer, Probe } from './probe.js';

/** How many addresses of a name are probed, and how many proxies. */
const ASKED_MAX = 8;
export const CLEAR = 'clear';

export interface SelfCheck {
  /**
   * - `clear`: every address answers as a proxy of this cluster.
   * - `unproven`: some do not answer the leader. Behind NAT, they still answer the authority.
   * - `doubtful`: a validation will fail, unless the authority has a different view of the network than the leader.
   * - `blocked`: it will fail.
   */
  verdict: 'clear' | 'unproven' | 'doubtful' | 'blocked';
  obstacle: string;
  /** A digest of the result. It changes when a validation that has failed may succeed. */
  digest: string;
  nodeAddresses: NodeAddress[];
  /** Where the TXT record for DNS-01 goes. Unset: the challenge is HTTP-01. */
  proofName?: string;
}

export interface Question {
  host: string;
  thumbprint: string;
  nodes: readonly Node[];
  /** Whether to wait for all proxies. After a while, a broken proxy must not hold up the certificate. */
  awaitsAll: boolean;
}

interface Finding {
  address: string;
  node: Node | undefined;
  answer: Answer;
}

const isUp = ({ status }: Node): boolean => status.state !== 'down';
const serves = (node: Node): boolean => runsProxy(node) && node.description?.proxy?.state === 'serving';
const isRight = ({ answer }: Finding): boolean => answer.is === 'right';
const nodeAt = (address: string, nodes: readonly Node[]): Node | undefined => {
  // A host that has joined again is also listed as the node that it was before.
  const found = nodes.filter((node) =>
    [node.status.addr, node.description?.data_path_addr, ...addressesOf(node)].includes(address),
  );
  return found.find(isUp) ?? found[0];
};

export const nodeAddressesAmong = (addresses: readonly string[], nodes: readonly Node[]): NodeAddress[] =>
  addresses.flatMap((address) => {
    const node = nodeAt(address, nodes);
    return node ? [{ address, node_id: node.id }] : [];
  });

export async function look(probe: Probe, question: Question, signal: AbortSignal): Promise<SelfCheck> {
  const { host, nodes } = question;
  const resolved = await probe.resolve(host, signal);
  const addresses = Array.isArray(resolved) ? resolved : [];
  const result = (verdict: SelfCheck['verdict'], obstacle: string): SelfCheck => ({
    verdict,
    obstacle,
    digest: verdict === 'clear' ? CLEAR : digestOf([verdict, obstacle]),
    nodeAddresses: nodeAddressesAmong(addresses, nodes),
  });
  if (Array.isArray(resolved) && addresses.length === 0)
    return result('blocked', `${host} has no address in DNS: add an A or AAAA record that leads to your nodes`);
  const serving = nodes.filter((node) => isUp(node) && serves(node));
  if (serving.length === 0) return result('blocked', 'no proxy serves yet');

  const ask = (all: readonly string[]): Promise<Finding[]> =>
    Promise.all(
      all.slice(0, ASKED_MAX).map(async (address) => {
        return { address, node: nodeAt(address, nodes), answer: await probe.ask(address, question, signal) };
      }),
    );
  const findings = await ask(addresses);
  const isDirect = findings.length > 0 && findings.every((finding) => finding.node && isRight(finding));
  // Behind a balancer or NAT, the authority's request may arrive at any proxy.
  const lag = isDirect ? undefined : lagOfProxies(await ask(serving.map(({ status }) => status.addr)), question);
  if (lag !== undefined) return result('blocked', lag);
  if (!Array.isArray(resolved))
    return result('doubtful', `the leader cannot look up ${host} in DNS (${resolved.failure})`);
  return result(verdictOn(findings), obstacleIn(findings));
}

function lagOfProxies(asked: readonly Finding[], { nodes, awaitsAll }: Question): string | undefined {
  const wrong = asked.flatMap(({ node, answer }) => (node && answer.is === 'wrong' ? [node] : []));
  const starting = nodes.filter((node) => {
    return isUp(node) && runsProxy(node) && (node.description?.proxy?.state ?? 'starting') === 'starting';
  });
  const isAnyRight = asked.some(isRight);
  if (awaitsAll)
    return isAnyRight && wrong.length + starting.length === 0 ? undefined : 'the proxies are not ready yet';
  if (isAnyRight || wrong.length === 0) return undefined;
  return `port 80 of ${someOf(wrong.map(nodeName).sort())} does not answer the challenge for this name`;
}

function verdictOn(findings: readonly Finding[]): SelfCheck['verdict'] {
  const failed = findings.filter((finding) => !isRight(finding));
  if (failed.length === 0) return 'clear';
  const isAstray = ({ node, answer }: Finding): boolean =>
    answer.is === 'wrong' || (!!node && isUp(node) && !serves(node));
  const isDead = (finding: Finding): boolean => !isRight(finding) && !!finding.node && !isUp(finding.node);
  // With one dead address among good ones, the authority may pick a good one.
  return failed.some(isAstray) || findings.every(isDead) ? 'doubtful' : 'unproven';
}

function obstacleIn(findings: readonly Finding[]): string {
  const clauses = findings.flatMap(({ address, node, answer }) => {
    if (answer.is === 'right') return [];
    const lacksProxy = node && isUp(node) && !serves(node);
    return [lacksProxy ? `${address}, where node ${nodeName(node)} runs no proxy` : `${address}, which ${answer.how}`];
  });
  return clauses.length === 0 ? '' : `DNS leads to ${clauses.join(', and to ')}`;
}
