/**
 * The health rules for databases with `x-standby`: a second PostgreSQL server that is kept in sync, and is promoted if
 * the primary is lost (a failover) or as planned (a switchover). The standby's status is stored with the primary's
 * volume: `trouble` is the kind of obstacle that it has, and `waits_for` explains the obstacle to users.
 */
import { parseTime } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { StandbyStatus, Volume } from '../../proto/types.js';
import { adviseOnNodeRemoval } from '../advice/node-removal.js';
import { formatNodeArgument } from '../node/name.js';
import { shouldHaveNoTasks } from '../service/stopped.js';
import { isBeingRestored, isPromoting } from '../volume/activity.js';
import { listRecoveryOptions } from '../volume/doubts.js';
import { isTrueCopyLost } from '../volume/fallbacks.js';
import { createNodeNameLookup } from '../volume/refs.js';
import { formatStandbyName, isStandbyInSync, shouldHaveStandby } from '../volume/standby.js';
import type { HealthContext, HealthFinding, HealthView } from './problem.js';

const hasLostNode = ({ node_id }: Volume, view: HealthView): boolean =>
  node_id !== '' && (view.nodes.get(node_id)?.status.state ?? 'down') === 'down';

const shouldRun = ({ services }: Volume, view: HealthView): boolean =>
  services.flatMap((name) => view.services.byName(name) ?? []).some((service) => !shouldHaveNoTasks(service));

export function findBlockedFailover(volume: Volume, context: HealthContext): HealthFinding | undefined {
  const { view, now } = context;
  if (volume.standby?.phase === 'promoting' && volume.standby.trouble === 'error')
    return buildPromotionFailure(volume, volume.standby, context);
  if (!shouldHaveStandby(volume) || !hasLostNode(volume, view) || !shouldRun(volume, view)) return undefined;
  const canFailOver = isStandbyInSync(volume) || isPromoting(volume);
  const reason = volume.standby?.waits_for ?? '';
  if ((canFailOver && reason === '') || isBeingRestored(volume)) return undefined;
  const title = `database in volume ${volume.id} does not fail over`;
  const node = createNodeNameLookup(view).get(volume.node_id);
  const remedy = volume.standby?.trouble === 'cannot_take_over' ? `${adviseOnTakeover(volume, view)}. ` : '';
  const restoreAdvice = node === undefined ? 'Its node was removed' : `Bring ${node} back, and no commit is lost`;
  return {
    title,
    text: `${title}: ${canFailOver ? 'its standby cannot be promoted' : 'no standby is known to have all confirmed commits'}`,
    detail: reason,
    since: now,
    advice: `${remedy}${restoreAdvice}. To do without it, ${listRecoveryOptions(volume, view, context).join(', or ')}`,
  };
}

function buildPromotionFailure({ id }: Volume, standby: StandbyStatus, context: HealthContext): HealthFinding {
  const { nodes } = context.view;
  const title = `database in volume ${id} does not fail over`;
  const node = nodes.get(standby.node_id);
  const removal = node
    ? `. If the standby's node is beyond repair, ${adviseOnNodeRemoval(context, [node.id], `"swarm node rm --force ${formatNodeArgument(node, nodes)}"`)}`
    : '';
  return {
    title,
    text: `${title}: its standby cannot be promoted`,
    detail: standby.waits_for,
    since: parseTime(standby.trouble_since),
    advice: `Use "swarm service logs ${formatStandbyName(standby.id)}" to see why. The managers try again, and return to the former primary if its node is up${removal}`,
  };
}

/**
 * Finds a database that has no standby that could take over. Reports nothing while the database is stopped for a
 * promotion (`volume.hold`).
 */
export function findUnprotectedDatabase(volume: Volume, { view, now }: HealthContext): HealthFinding | undefined {
  if (!shouldHaveStandby(volume) || (isPromoting(volume) && volume.hold)) return undefined;
  if (hasLostNode(volume, view) || !volume.has_data || !shouldRun(volume, view)) return undefined;
  const { trouble = 'none', trouble_since = '', waits_for = '' } = volume.standby ?? {};
  const isLasting = trouble !== 'none' && now - parseTime(trouble_since) >= limits.standby_trouble_ms;
  if (isStandbyInSync(volume) && !isLasting) return undefined;
  const title = `database in volume ${volume.id} is unprotected`;
  const inSyncReason =
    trouble === 'error'
      ? 'the managers cannot check its standby, so it cannot switch over'
      : 'its standby cannot take over';
  const inspect = `"swarm volume inspect --pretty ${volume.id}"`;
  const advice: Record<StandbyStatus['trouble'], string> = {
    none: `The managers set up a standby by themselves. ${inspect} shows what they wait for`,
    impossible: `Remove the cause that ${inspect} shows. The managers then set up a standby`,
    failing: `Correct the error that ${inspect} shows. A standby that keeps failing moves, if another node is free. For a new clone in its place, deploy once without x-standby`,
    cannot_take_over: adviseOnTakeover(volume, view),
    error: `Correct the error that ${inspect} shows. The managers log in with the POSTGRES_USER and POSTGRES_PASSWORD of the service. A former standby's data needs SELECT pg_promote()`,
  };
  return {
    title,
    text: `${title}: ${isStandbyInSync(volume) ? inSyncReason : 'no standby is in sync, so it cannot fail over'}`,
    // This goes into `detail`, which is not sent in alerts, since it may quote PostgreSQL's output.
    detail: waits_for,
    since: now,
    advice: advice[trouble],
  };
}

function adviseOnTakeover({ standby }: Volume, { nodes }: HealthView): string {
  const node = nodes.get(standby?.node_id ?? '');
  if (!node || node.spec.availability === 'active')
    return "Let the standby's node meet the needs of the database's service";
  return `Let the standby's node take tasks with "swarm node update --availability active ${formatNodeArgument(node, nodes)}"`;
}

export function findLogicalSlotsAtRisk(volume: Volume, { now }: HealthContext): HealthFinding | undefined {
  const slots = volume.standby?.logical_slots ?? [];
  if (!shouldHaveStandby(volume) || slots.length === 0) return undefined;
  const title = `database in volume ${volume.id} has logical replication slots`;
  return {
    title,
    text: `${title}: a switchover or a failover drops them, so their consumers stop or miss changes`,
    detail: `slots: ${slots.join(', ')}`,
    since: now,
    advice:
      'Remove x-standby, or synchronize the consumers again after each promotion. A drain or a reboot promotes too',
  };
}

export function findExcessStaleCopies(volume: Volume, { view, now }: HealthContext): HealthFinding | undefined {
  const stale = volume.copies.filter(({ state }) => state === 'stale');
  // Never advise deleting a copy that may be needed soon, as when the true copy is lost.
  if (stale.length < limits.standby_stale_copies || !isStandbyInSync(volume) || isTrueCopyLost(volume, view))
    return undefined;
  const title = `volume ${volume.id} has ${stale.length} stale copies`;
  return {
    title,
    text: `${title}: each switchover or restore leaves a full copy of the database`,
    since: now,
    advice: `"swarm volume ls" shows their sizes. If you need none of them, use "swarm volume rm --stale ${volume.id}"`,
  };
}
