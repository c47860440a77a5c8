/**
 * Warns about changes of services that write to bind-mounted host folders, if a task may end up on a node without that
 * data.
 */
import { groupBy } from '../../lib/group-by.js';
import { collect } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import { sameMessage } from '../../proto/objects.js';
import type { Node, ServiceSpec } from '../../proto/types.js';
import { unsharedFolders } from '../host-paths/binds.js';
import { cleanPath, entryOf, findingOn, tracksHostPaths } from '../host-paths/entries.js';
import { SHARED_PATHS_LABEL, STACK_LABEL } from '../labels.js';
import { nodeName } from '../node/name.js';
import { forecastOrNone, type Forecast } from '../service/forecast.js';
import { isSoleUser } from '../volume/binding.js';
import { firstTaskOf } from '../volume/policy.js';
import { leftFolderWarnings, pathsLeftBy } from './host-folders.js';
import type { Proposal, RuleAccess } from './proposal.js';
import { needsOf, nodesFor, volumeFacts, type VolumeFacts } from './volume-facts.js';

type Change = Proposal['services'][number];
interface Facts {
  nodes: readonly Node[];
  records: VolumeFacts | undefined;
}

export async function bindMountWarnings(proposal: Proposal, access: RuleAccess): Promise<string[]> {
  const changes = proposal.services.filter(({ spec }) => foldersOf(spec).length > 0);
  if (changes.length === 0) return [];
  const updates = changes.flatMap(({ spec, before }) => (before ? [spec] : []));
  const forecast = proposal.forecast ?? (await forecastOrNone(updates, access));
  const facts = changes.some(mayBringRisk) ? await factsOf(access) : undefined;
  return changes.flatMap((change) => {
    const moves = movedWarnings(change.spec, forecast);
    return moves.length > 0 || !facts ? moves : roamingWarnings(change, facts);
  });
}

/** Returns no folders for a global service, whose tasks never change their node. */
function foldersOf(spec: ServiceSpec): string[] {
  if (spec.mode.global || spec.mode.global_job) return [];
  return unsharedFolders(spec);
}

function mayBringRisk({ spec, before }: Change): boolean {
  const tiesOf = (one: ServiceSpec) => {
    const { mode, autoscale, volumes, task_template } = one;
    return {
      mode,
      autoscale,
      volumes,
      placement: task_template.placement,
      mounts: task_template.container_spec.mounts,
    };
  };
  return !before || !sameMessage(tiesOf(spec), tiesOf(before));
}

async function factsOf(access: RuleAccess): Promise<Facts> {
  const records = await volumeFacts(access);
  const nodes = records?.nodes ?? (await collect((await access.cluster.listNodes({ filters: {} }, access.call)).nodes));
  return { nodes, records };
}

function movedWarnings(spec: ServiceSpec, forecast: Forecast): string[] {
  const { previews, restarted, nodes } = forecast;
  const moved = new Set(previews.find(({ name }) => name === spec.name)?.moved_task_ids);
  const leaving = restarted.filter(({ id }) => moved.has(id));
  return [...groupBy(leaving, ({ node_id }) => node_id)].flatMap(([nodeId, tasks]) => {
    const from = nodes.get(nodeId);
    if (!from) return [];
    const paths = new Set(tasks.flatMap((task) => pathsLeftBy(task, { from, spec })));
    return [
      ...leftFolderWarnings({ tasks, from, spec }),
      ...[...paths].flatMap((path) => splitWarnings(spec, from, path, forecast)),
    ];
  });
}

/** Warns if other services keep writing to the folder that this service leaves behind. */
function splitWarnings({ name }: ServiceSpec, from: Node, path: string, { previews }: Forecast): string[] {
  const moves = (other: string): boolean => previews.some((one) => one.name === other && one.moved_task_ids.length > 0);
  const staying = entryOf(from, path)?.services.filter((other) => !moves(other)) ?? [];
  if (staying.length === 0) return [];
  return [
    `${name}: ${someOf(staying)} also wrote to ${path} on ${nodeName(from)}. ` +
      'Services that share a folder need the same constraint, or each works on a copy of its own',
  ];
}

/** Warns only once: when the service gets the folder, or loses whatever has pinned it to one node. */
function roamingWarnings({ spec, before }: Change, facts: Facts): string[] {
  const known = before ? roamingFolders(before, facts) : [];
  const folders = roamingFolders(spec, facts).filter((folder) => !known.includes(folder));
  if (folders.length === 0) return [];
  const constraint = `node.hostname==${(before && homeOf(before, facts)?.description?.hostname) || 'NODE'}`;
  const how =
    spec.labels[STACK_LABEL] === undefined
      ? `"swarm service update --constraint-add ${shellQuote(constraint)} ${shellQuote(spec.name)}"`
      : `"${constraint}" under deploy.placement.constraints`;
  return [
    `${spec.name}: its tasks can run on several nodes, and each uses the ${someOf(folders)} of its own host. ` +
      `For a single copy of the data, use a named volume, or keep the service on one node with ${how}. ` +
      `If all nodes have the same files there, give it the label ${SHARED_PATHS_LABEL}=${folders.join(',')}`,
  ];
}

/**
 * Returns the folders whose node the service's tasks are not pinned to. A single task is pinned, since it returns to
 * its folder. So is a task that waits for its volume: it leaves only with a volume move, which has its own warning.
 */
function roamingFolders(spec: ServiceSpec, facts: Facts): string[] {
  const { records } = facts;
  const open = openNodes(spec, facts);
  if (open.length < 2 || (records && needsOf(spec, records).some(({ onLoss }) => onLoss === 'wait'))) return [];
  const returns = (folder: string): boolean =>
    tracksHostPaths(records?.cluster) && isSoleUser(spec, folder, firstTaskOf(spec));
  const isShared = (folder: string): boolean => open.some((node) => findingOn(node, cleanPath(folder)).shared);
  return foldersOf(spec).filter((folder) => !returns(folder) && !isShared(folder));
}

const openNodes = (spec: ServiceSpec, facts: Facts): Node[] =>
  nodesFor(spec, facts).filter((node) => node.spec.availability !== 'drain' && !node.status.has_left);

/** Returns the node to which the service is pinned by its folders, a volume or constraints, if there is exactly one. */
function homeOf(spec: ServiceSpec, facts: Facts): Node | undefined {
  const ids = facts.records ? needsOf(spec, facts.records).flatMap(({ record }) => record?.node_id || []) : [];
  const withData = facts.nodes.filter(
    ({ id, host_paths }) => ids.includes(id) || host_paths.some(({ services }) => services.includes(spec.name)),
  );
  const [only, more] = withData.length > 0 ? withData : openNodes(spec, facts);
  return more ? undefined : only;
}
