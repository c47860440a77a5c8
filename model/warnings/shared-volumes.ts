/**
 * Warns about what happens to the tasks and the copies of a volume when services get `x-shared`, which makes all their
 * tasks use one copy on one node.
 */
import { groupBy } from '../../lib/group-by.js';
import { naturalOrder } from '../../lib/human.js';
import { collect } from '../../lib/listing.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { someOf } from '../../lib/some-of.js';
import type { Node, ServiceSpec, Volume } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { localVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { taskName } from '../task/name.js';
import { isTerminal, isWanted } from '../task/state.js';
import { isSharedBy, sharesName } from '../volume/binding.js';
import { isUsedBy } from '../volume/copies.js';
import { lastingName, volumeNamesOf, writesTo } from '../volume/names.js';
import { firstTaskOf } from '../volume/policy.js';
import { recordToShare, type Mounting } from '../volume/sharing.js';
import { specsAfter, type Proposal, type RuleAccess } from './proposal.js';
import { hasLocalData, nodesFor, volumeFacts, type VolumeFacts } from './volume-facts.js';

interface User extends Mounting {
  /** The nodes that meet the service's constraints. */
  nodes: readonly Node[];
}

export async function sharedVolumeWarnings(proposal: Proposal, access: RuleAccess): Promise<string[]> {
  const names = new Set(proposal.services.flatMap(({ spec, before }) => newlyShared(spec, before)));
  const facts = names.size > 0 ? await volumeFacts(access) : undefined;
  if (!facts) return [];
  const specs = await specsAfter(proposal, access);
  const warnings: string[] = [];
  for (const name of names) warnings.push(...warningsOf(name, await usersOf(name, specs, facts, access), facts));
  return warnings;
}

/** A job does not choose a copy: it goes to the copy that the services use. */
function newlyShared(spec: ServiceSpec, before: ServiceSpec | null): string[] {
  if (isJob(spec)) return [];
  return localVolumes(spec.task_template)
    .filter((source) => isSharedBy(spec, source) && !(before && isSharedBy(before, source)))
    .flatMap((source) => lastingName(source, firstTaskOf(spec)) ?? []);
}

async function usersOf(
  name: string,
  all: readonly ServiceSpec[],
  facts: VolumeFacts,
  { cluster, call }: RuleAccess,
): Promise<User[]> {
  const specs = all.filter((spec) => volumeNamesOf(firstTaskOf(spec)).includes(name));
  const isKnown = facts.volumes.some((volume) => volume.name === name);
  const filters = { 'desired-state': { values: ['ready', 'running'] } };
  const tasks = isKnown ? await collect((await cluster.listTasks({ filters }, call)).tasks) : [];
  const byService = groupBy(
    tasks.filter((task) => isWanted(task) && volumeNamesOf(task).includes(name)),
    ({ service_name }) => service_name,
  );
  return specs.map((spec) => ({
    name: spec.name,
    writes: writesTo(firstTaskOf(spec), name),
    shares: sharesName(spec, name, firstTaskOf(spec)) && !isJob(spec),
    tasks: byService.get(spec.name) ?? [],
    nodes: nodesFor(spec, facts),
  }));
}

function warningsOf(name: string, users: readonly User[], facts: VolumeFacts): string[] {
  const sharers = users.filter(({ shares }) => shares);
  const records = facts.volumes.filter((volume) => volume.name === name);
  const nodeOf = ({ node_id }: Volume): Node | undefined => facts.nodes.find(({ id }) => id === node_id);
  const suits = (volume: Volume): boolean => {
    const node = nodeOf(volume);
    return !node || sharers.some(({ nodes }) => nodes.includes(node));
  };
  const chosen = recordToShare(users, { records, nodeOf, suits });
  if (chosen?.has_driver) return [];
  const home = chosen?.has_data ? nodeOf(chosen) : undefined;
  if (!chosen || !home) return apartWarnings(name, sharers);

  const left = records
    .filter((volume) => volume !== chosen && hasLocalData(volume))
    .flatMap((one) => nodeOf(one) ?? []);
  const moving = sharers
    .flatMap(({ tasks }) => tasks)
    .filter(({ node_id, status }) => node_id !== '' && node_id !== home.id && !isTerminal(status.state));
  const told = [
    moving.length > 0 && `These tasks are replaced there: ${someOf(moving.map(taskName).sort(naturalOrder))}`,
    left.length > 0 &&
      `The files on ${someOf(left.map(nodeName).sort(naturalOrder))} are kept, but no longer served. To go on with one of those copies, use "swarm volume use ${shellQuote(name)} NODE", now or later`,
  ].filter((sentence) => sentence !== false);
  // Services that already use this copy get the general warning about constraints that exclude a task's data.
  const excluded = sharers.filter((user) => !user.nodes.includes(home) && !isUsedBy(chosen, user.name));
  return [
    ...(told.length > 0
      ? [[`volume ${name}: all tasks will use the copy on ${nodeName(home)}`, ...told].join('. ')]
      : []),
    ...excluded.map(
      (user) =>
        `${user.name}: its constraints exclude ${nodeName(home)}, which has the shared volume ${name}. So its tasks wait`,
    ),
  ];
}

function apartWarnings(name: string, sharers: readonly User[]): string[] {
  const placeable = sharers.filter(({ nodes }) => nodes.length > 0);
  const [first] = placeable;
  if (!first || first.nodes.some((node) => placeable.every(({ nodes }) => nodes.includes(node)))) return [];
  const names = someOf(placeable.map((user) => user.name));
  return [`volume ${name}: no node meets the constraints of all services that share it (${names}). So some tasks wait`];
}
