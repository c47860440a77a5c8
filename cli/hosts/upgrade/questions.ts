/**
 * Finds what works in a swarm of the last release, but would wait or lose its path under the rules of this one. Each
 * question names the fix. Pure.
 */
import { formatShortList } from '../../../lib/short-list.js';
import {
  adviseOnSharedWriter,
  describeSharedWriter,
  isUnreachableWriter,
  listKeptDirectories,
  type SharedWriterView,
} from '../../../model/directories/shared-writers.js';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/features/levels.js';
import { findSecondServer, type RunningTaskView } from '../../../model/health/directories.js';
import { DATA_PATH_PORT_DEFAULT, getEncryptionState, getWireguardPort } from '../../../model/network/encryption.js';
import { groupListenerHosts, isSshServer, listIngressPorts } from '../../../model/network/listeners.js';
import { needsAddresses } from '../../../model/network/needs.js';
import { formatNodePair, listPlainPairs } from '../../../model/network/tunnels.js';
import { findBridgeFilterFault } from '../../../model/node/faults.js';
import { getNodeName } from '../../../model/node/name.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import { getTaskReason } from '../../../model/reasons.js';
import { matchesConstraints, parseConstraint } from '../../../model/service/constraint.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { formatCacheAdvice, keepsAnonymousVolume, normalizeMountTarget } from '../../../model/volume/anonymous.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { hasExplicitPolicy } from '../../../model/volume/policy.js';
import { findMemoryStore } from '../../../model/volume/write-gaps.js';
import type { AnonymousVolume } from '../../../proto/gen/swarm/v1/AnonymousVolume.js';
import type { NodeListener } from '../../../proto/gen/swarm/v1/NodeListener.js';
import type { Cluster, Node, Service, Task, Volume } from '../../../proto/types.js';

/** What the managers report before the upgrade. */
export interface UpgradeFacts {
  cluster: Cluster;
  nodes: readonly Node[];
  services: readonly Service[];
  tasks: readonly Task[];
  volumes: readonly Volume[];
  /** The programs that listen on published ports, on the nodes that are still to be upgraded. */
  listeners: readonly NodeListener[];
  /** Those of the running tasks, on the nodes that are still to be upgraded. */
  anonymousVolumes: readonly AnonymousVolume[];
  /** The pairs that have used plain VXLAN in a test. A node without networks reports no pairs by itself. */
  testedPlainPairs: readonly (readonly [Node, Node])[];
}

type FactView = SharedWriterView & RunningTaskView;

export function findUpgradeQuestions(facts: UpgradeFacts): Question[] {
  // These rules begin with each node's upgrade. The others are the managers', and already hold once they have the level.
  const aboutNodes = [...askAboutAnonymousVolumes(facts), ...askAboutSshPorts(facts)];
  if (facts.cluster.feature_level >= SAFE_DEFAULTS_LEVEL) return aboutNodes;
  const view = indexFacts(facts);
  return [
    ...askAboutTunnels(facts),
    ...askAboutBridgeFilter(facts, view),
    ...askAboutSecondServers(facts, view),
    ...askAboutLostVolumes(facts, view),
    ...askAboutSharedWriters(facts, view),
    ...aboutNodes,
    ...askAboutCertificates(facts),
  ];
}

function indexFacts({ cluster, nodes, services, tasks }: UpgradeFacts): FactView {
  const byId = new Map(services.map((service) => [service.id, service]));
  const byName = new Map(services.map((service) => [service.spec.name, service]));
  const [byService, byNode] = [
    Map.groupBy(tasks, ({ service_id }) => service_id),
    Map.groupBy(tasks, ({ node_id }) => node_id),
  ];
  return {
    nodes: new Map(nodes.map((node) => [node.id, node])),
    services: { get: (id) => byId.get(id), byName: (name) => byName.get(name) },
    tasks: { byService: (id) => byService.get(id) ?? [], byNode: (id) => byNode.get(id) ?? [] },
    cluster: () => cluster,
  };
}

/** Whether the swarm has kept the defaults of a release before 0.MINOR. It stores "0.17", or "" for 0.16. */
const hasDefaultsBefore = ({ spec }: Cluster, minor: number): boolean =>
  Number((spec.defaults || '0.16').split('.')[1]) < minor;

const KEEP_PLAIN_TEXT = 'Or keep plain text with "swarm update --encryption off"';

function askAboutTunnels({ cluster, nodes, testedPlainPairs }: UpgradeFacts): Question[] {
  const { network_encryption: mode } = cluster.spec;
  if (nodes.length < 2 || mode === 'off' || mode === 'required') return [];
  const port = getWireguardPort(cluster.data_path_port || DATA_PATH_PORT_DEFAULT);
  if (mode === 'unset') {
    const text = `Encryption will be required, but these nodes have never tried it. Each needs wireguard-tools, and UDP port ${port} open to the others. To try it without risk, run "swarm update --encryption on". ${KEEP_PLAIN_TEXT}`;
    return [createQuestion('LOST_PATH', nodes.map(getNodeName), text)];
  }
  const unable = nodes.filter(({ status, description }) => status.state !== 'down' && description?.encryption?.problem);
  const pairs = [...listPlainPairs(nodes), ...testedPlainPairs].filter(
    (pair) => !pair.some(({ id }) => unable.some((node) => node.id === id)),
  );
  const findings = unable.map(
    (node) =>
      `${getNodeName(node)} would lose its overlay networks, since it cannot encrypt: ${node.description?.encryption?.problem ?? ''}`,
  );
  if (pairs.length > 0) {
    const names = formatShortList([...new Set(pairs.map(formatNodePair))].sort());
    findings.push(`${names} would lose their path, since they have no tunnel. Open UDP port ${port} between them`);
    if (pairs.flat().some((node) => getEncryptionState(node) === 'idle'))
      findings.push('Then accept this question, since a node without overlay networks does not try its tunnels again');
  }
  if (findings.length === 0) return [];
  const names = [...new Set([...unable, ...pairs.flat()].map(getNodeName))].sort();
  return [createQuestion('LOST_PATH', names, ['Encryption will be required', ...findings, KEEP_PLAIN_TEXT].join('. '))];
}

function askAboutBridgeFilter({ cluster, nodes }: UpgradeFacts, view: FactView): Question[] {
  if (!hasDefaultsBefore(cluster, 22)) return [];
  return nodes.flatMap((node) => {
    const fault = findBridgeFilterFault(node);
    const tasks = [...view.tasks.byNode(node.id)].filter((task) => isDesiredToRun(task) && needsAddresses(task));
    if (!fault || tasks.length === 0) return [];
    const names = formatShortList([...new Set(tasks.map(({ service_name }) => service_name))].sort());
    const text = `${getNodeName(node)} would get no new task of ${names}, since its kernel lacks the module br_netfilter. ${fault.advice}`;
    return createQuestion('BRIDGE_FILTER', [getNodeName(node)], text);
  });
}

/** These include two copies of a Redis, and databases on a volume with `x-shared`. */
const askAboutSecondServers = ({ services }: UpgradeFacts, view: FactView): Question[] =>
  services.flatMap((service) => {
    const finding = findSecondServer(service, view);
    if (!finding) return [];
    const text = `${finding.text}. They keep running, but the next task of either would wait. ${finding.advice}`;
    return createQuestion('SECOND_SERVER', [service.spec.name], text);
  });

/** A swarm that has never chosen `--on-loss` started such a task elsewhere, with an empty volume. */
function askAboutLostVolumes({ cluster, volumes }: UpgradeFacts, view: FactView): Question[] {
  if (cluster.spec.on_loss !== 'inherit') return [];
  const affected = volumes.filter(({ in_use, has_data, policy }) => in_use && has_data && !hasExplicitPolicy(policy));
  return affected.flatMap(({ id, node_id, services }) =>
    services.flatMap((name) => {
      const service = view.services.byName(name);
      const obstacle = service && node_id !== '' && findPlacementObstacle(service, view.nodes.get(node_id));
      if (!obstacle) return [];
      const text = `The next task of ${name} would wait for the volume ${id}, whose node ${obstacle}. Bring the node back, or use "swarm volume move" or "swarm volume use --empty". For a cache, write "x-on-loss: empty"`;
      return createQuestion('DATA_WAIT', [name], text);
    }),
  );
}

function findPlacementObstacle({ spec }: Service, node: Node | undefined): string | undefined {
  if (!node) return 'was removed';
  const name = getNodeName(node);
  if (node.status.state === 'down') return `${name} is down`;
  if (node.spec.availability === 'drain') return `${name} is drained`;
  const constraints = (spec.task_template.placement?.constraints ?? []).map(parseConstraint);
  return matchesConstraints(constraints, node) ? undefined : `${name} does not meet the service's constraints`;
}

function askAboutSharedWriters({ cluster, tasks }: UpgradeFacts, view: FactView): Question[] {
  if (!hasDefaultsBefore(cluster, 24) && cluster.spec.on_loss !== 'inherit') return [];
  const waitsAlready = ({ service_id }: Task): boolean =>
    [...view.tasks.byService(service_id)].some(({ status }) => getTaskReason(status) === 'awaits_volume');
  return tasks
    .flatMap((task) => listKeptDirectories(task, view))
    .filter((writer) => isUnreachableWriter(writer) && !waitsAlready(writer.task))
    .map((writer) => {
      const text = `${describeSharedWriter(writer)}, which is down, so its next task would wait. ${adviseOnSharedWriter(writer, view)}`;
      return createQuestion('DATA_WAIT', [writer.task.service_name], text);
    });
}

/** Such a task has started on another node with an empty volume. One that has other data on its node waits already. */
function askAboutAnonymousVolumes({ cluster, nodes, services, volumes, anonymousVolumes }: UpgradeFacts): Question[] {
  if (nodes.length < 2) return [];
  const tying = volumes.filter((volume) => volume.has_data && resolveOnLossPolicy(volume, cluster) !== 'empty');
  return services.flatMap(({ spec }) => {
    if (!spec.mode.replicated || tying.some((volume) => volume.services.includes(spec.name))) return [];
    const isKept = (target: string): boolean =>
      keepsAnonymousVolume(spec, normalizeMountTarget(target)) &&
      !findMemoryStore(spec.task_template.container_spec, target)?.isRedis;
    const kept = anonymousVolumes.filter(
      (each) => each.service === spec.name && each.is_written && isKept(each.target),
    );
    if (kept.length === 0) return [];
    const targets = [...new Set(kept.map(({ target }) => normalizeMountTarget(target)))].sort();
    const hosts = nodes.filter(({ id }) => kept.some(({ node_id }) => node_id === id)).map(getNodeName);
    const text = `${spec.name} would keep what it has written to ${formatShortList(targets)}, in anonymous volumes. So its tasks would wait while ${formatShortList(hosts.sort())} ${hosts.length > 1 ? 'are' : 'is'} down, and its updates would stop the old task first. ${formatCacheAdvice(targets)}`;
    return createQuestion('DATA_WAIT', [spec.name], text);
  });
}

const askAboutSshPorts = ({ services, listeners }: UpgradeFacts): Question[] =>
  services.flatMap(({ spec }) => {
    const ports = listIngressPorts(spec);
    const servers = listeners.filter((listener) => isSshServer(listener) && ports.includes(listener.port));
    return [...groupListenerHosts(servers)].map(([description, hosts]) => {
      const text = `${spec.name} would get no more connections on ${formatShortList(hosts)}, where ${description}. Publish another port, or move that SSH server to one`;
      return createQuestion('SSH_PORT', [spec.name], text);
    });
  });

/** Only a very old swarm has issued certificates without a record, so its settings have to show that it may be one. */
function askAboutCertificates({ cluster: { spec, api_ca } }: UpgradeFacts): Question[] {
  const mayBeOld = spec.on_loss === 'inherit' || spec.network_encryption === 'unset' || spec.defaults === '';
  if (!api_ca || !mayBeOld) return [];
  const text = `A client that "swarm access ls" does not list would lose its access. Give it a new certificate with "swarm access add"`;
  return [createQuestion('UNLISTED_CERTIFICATES', [], text)];
}
