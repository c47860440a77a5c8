/** Warns about changes of services that write to folders of the host, if their tasks can end up on another node. */
import { groupBy } from '../../lib/group-by.js';
import { collect } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import { sameMessage } from '../../proto/objects.js';
import type { Node, ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { forecastOrNone, type Forecast } from '../service/forecast.js';
import { leftFolderWarnings, writtenFolders } from './host-folders.js';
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
    return moves.length > 0 || !facts ? moves : looseWarnings(change, facts);
  });
}

/** The task of a global service never changes its node. */
const foldersOf = ({ mode, task_template }: ServiceSpec): string[] =>
  mode.global || mode.global_job ? [] : writtenFolders(task_template);

function mayBringRisk({ spec, before }: Change): boolean {
  const tiesOf = ({ mode, autoscale, volumes, task_template: { placement, container_spec } }: ServiceSpec) => ({
    ...{ mode, autoscale, volumes, placement },
    mounts: container_spec.mounts,
  });
  return !before || !sameMessage(tiesOf(spec), tiesOf(before));
}

async function factsOf(access: RuleAccess): Promise<Facts> {
  const records = await volumeFacts(access);
  const nodes = records?.nodes ?? (await collect((await access.cluster.listNodes({ filters: {} }, access.call)).nodes));
  return { nodes, records };
}

function movedWarnings(spec: ServiceSpec, { previews, restarted, nodes }: Forecast): string[] {
  const moved = new Set(previews.find(({ name }) => name === spec.name)?.moved_task_ids);
  const leaving = restarted.filter(({ id }) => moved.has(id));
  return [...groupBy(leaving, ({ node_id }) => node_id)].flatMap(([nodeId, tasks]) => {
    const from = nodes.get(nodeId);
    return from ? leftFolderWarnings({ tasks, from, sources: foldersOf(spec) }) : [];
  });
}

/** Warns once: when the service gets the folder, or loses what has kept it on one node. */
function looseWarnings({ spec, before }: Change, facts: Facts): string[] {
  const known = before && canRoam(before, facts) ? foldersOf(before) : [];
  const folders = foldersOf(spec).filter((folder) => !known.includes(folder));
  if (folders.length === 0 || !canRoam(spec, facts)) return [];
  const constraint = `node.hostname==${(before && homeOf(before, facts)?.description?.hostname) || 'NODE'}`;
  const how =
    spec.labels[STACK_LABEL] === undefined
      ? `"swarm service update --constraint-add ${shellQuote(constraint)} ${shellQuote(spec.name)}"`
      : `"${constraint}" under deploy.placement.constraints`;
  return [
    `${spec.name}: its tasks can change their node, but the data in ${someOf(folders)} stays on each host. ` +
      `Unless the nodes share it, use a named volume, or keep the service on one node with ${how}`,
  ];
}

/** A task that waits for its volume leaves only with a move, which has a warning of its own. */
function canRoam(spec: ServiceSpec, facts: Facts): boolean {
  const isTied = facts.records !== undefined && needsOf(spec, facts.records).some(({ onLoss }) => onLoss === 'wait');
  return !isTied && openNodes(spec, facts).length > 1;
}

const openNodes = (spec: ServiceSpec, facts: Facts): Node[] =>
  nodesFor(spec, facts).filter((node) => node.spec.availability !== 'drain' && !node.status.has_left);

/** Returns the one node to which constraints or a volume tie the service. */
function homeOf(spec: ServiceSpec, facts: Facts): Node | undefined {
  const ids = facts.records ? needsOf(spec, facts.records).flatMap(({ record }) => record?.node_id || []) : [];
  const [only, more] = ids.length > 0 ? facts.nodes.filter(({ id }) => ids.includes(id)) : openNodes(spec, facts);
  return more ? undefined : only;
}
