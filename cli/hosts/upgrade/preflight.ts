/** The first step of `swarm upgrade`: asks the managers of the last release what the new rules would affect. */
import { X509Certificate } from 'node:crypto';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/features/levels.js';
import { getEncryptionState } from '../../../model/network/encryption.js';
import { listIngressPorts } from '../../../model/network/listeners.js';
import { getNodeName } from '../../../model/node/name.js';
import type { Question } from '../../../model/questions/question.js';
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { NodeListener } from '../../../proto/gen/swarm/v1/NodeListener.js';
import type { Cluster, Node, Service } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { listAllServices, listVolumes } from '../../commands/volume/records.js';
import type { Release } from '../release.js';
import { PATH_TEST_TIMEOUT_MS } from '../test-paths.js';
import { findUpgradeQuestions } from './questions.js';

/** Returns the nodes that would get the new rules by an upgrade to `target`. */
export const listNodesGainingRules = (nodes: readonly Node[], target: Release): Node[] =>
  target.level < SAFE_DEFAULTS_LEVEL
    ? []
    : nodes.filter(({ description }) => (description?.feature_level ?? 0) < SAFE_DEFAULTS_LEVEL);

/** Whether the command would lock itself out halfway. The API's root has signed an unlisted certificate itself. */
export function usesUnlistedCertificate({ target }: App): boolean {
  if (!target.addresses.some(({ kind }) => kind === 'tls')) return false;
  const { ca, cert } = target.getCredentials();
  return new X509Certificate(cert).verify(new X509Certificate(ca).publicKey);
}

/** `nodes` are all nodes of the swarm, and `upgraded` those that get the new rules. */
export async function fetchUpgradeQuestions(
  app: App,
  nodes: readonly Node[],
  upgraded: readonly Node[],
): Promise<Question[]> {
  const [cluster, services, { tasks }, volumes] = await Promise.all([
    app.cluster.getCluster({}),
    listAllServices(app),
    app.cluster.listTasks({}),
    listVolumes(app),
  ]);
  const [listeners, anonymousVolumes, testedPlainPairs] = await Promise.all([
    findListeners(app, services, upgraded),
    findAnonymousVolumes(app, services, upgraded),
    testIdleNodes(app, cluster, nodes),
  ]);
  return findUpgradeQuestions({
    cluster,
    nodes,
    services,
    tasks,
    volumes,
    listeners,
    anonymousVolumes,
    testedPlainPairs,
  });
}

async function findListeners(app: App, services: readonly Service[], nodes: readonly Node[]): Promise<NodeListener[]> {
  const ports = services.flatMap(({ spec }) => listIngressPorts(spec)).filter((port) => port.startsWith('tcp/'));
  if (ports.length === 0) return [];
  const names = new Set(nodes.map(getNodeName));
  return (await app.cluster.findListeners({ ports })).listeners.filter(({ hostname }) => names.has(hostname));
}

async function findAnonymousVolumes(
  app: App,
  services: readonly Service[],
  nodes: readonly Node[],
): Promise<AnonymousVolume[]> {
  if (services.length === 0 || nodes.length === 0) return [];
  const request = { services: services.map(({ spec }) => spec.name), node_ids: nodes.map(({ id }) => id) };
  return (await app.cluster.listAnonymousVolumes(request)).volumes;
}

/** Returns the pairs that fall back to plain VXLAN, among those of nodes which have no network now. */
async function testIdleNodes(app: App, cluster: Cluster, nodes: readonly Node[]): Promise<[Node, Node][]> {
  if (cluster.spec.network_encryption !== 'on' || cluster.feature_level >= SAFE_DEFAULTS_LEVEL) return [];
  const ready = nodes.filter(({ status }) => status.state === 'ready');
  const idle = ready.length < 2 ? [] : ready.filter((node) => getEncryptionState(node) === 'idle');
  if (idle.length > 0) app.io.err('Testing the tunnels between the nodes.\n');
  const testNode = async (node: Node): Promise<[Node, Node][]> => {
    const { paths } = await app.cluster.testPaths({ node_id: node.id }, { timeoutMs: PATH_TEST_TIMEOUT_MS });
    const plain = paths.filter(({ encrypted, carried }) => !encrypted && carried > 0);
    return ready.filter(({ id }) => plain.some(({ node_id }) => node_id === id)).map((peer) => [node, peer]);
  };
  return (await Promise.all(idle.map(testNode))).flat();
}
