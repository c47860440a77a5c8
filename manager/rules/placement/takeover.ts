/**
 * Checks whether the standby of a database can take over from its primary, and builds the request for a forced
 * failover, which promotes a lagging standby. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { STANDBY_LABEL } from '../../../model/labels.js';
import { isJobService } from '../../../model/service/job-runs.js';
import { ensureVolumeAllows } from '../../../model/volume/arbiter.js';
import { isTrueCopyLost, findStandbyFallback } from '../../../model/volume/fallbacks.js';
import { writesToVolume } from '../../../model/volume/names.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';
import { getNodeName } from '../objects/resolve.js';
import { TaskRequirements } from './task-requirements.js';
import { buildNodeInfoWithout } from './node-fit.js';
import { listBoundServices, formatStoredVolumeRef, formatNodeName } from '../volumes/find.js';
import { withOperation } from '../volumes/operation.js';
import { describeNodeProblem } from '../volumes/waits.js';
import type { StoreMoment } from '../../store/types.js';

/**
 * Returns the service of the primary database: among the services that the volume ties to its node ("bound"), the one
 * whose stack file asks for a PostgreSQL standby with `x-standby`. After `x-standby` was removed, the service is still
 * returned as long as the volume records a standby, even if the service has been renamed meanwhile.
 */
export function findPrimaryService(view: StoreView, volume: Volume): Service | undefined {
  const services = listBoundServices(view, volume).filter((service) => !isJobService(service));
  const formerName = volume.standby?.service ?? '';
  const withStandby = services.find(({ spec }) => spec.volumes.some(({ standby }) => standby));
  if (withStandby || formerName === '') return withStandby;
  // The former service may have gone on with another volume.
  const writer = services.find(({ spec }) => writesToVolume(buildFirstSlotTask(spec), volume.name));
  const former = view.services.byName(formerName);
  return former && services.includes(former) ? former : (writer ?? former ?? services[0]);
}

/** Returns the newest task of the database, whether it runs or not. */
export const findLastPrimaryTask = (view: StoreView, volume: Volume): Task | undefined =>
  [...view.tasks.byService(findPrimaryService(view, volume)?.id ?? '')].at(-1);

/**
 * Returns why the database's task could not start on the standby's node, even after the standby has freed its
 * resources. Returns undefined if it could start, and also if the node is not up.
 */
export function explainTakeoverObstacle(view: StoreView, volume: Volume, nodeId: string): string | undefined {
  const [node, task] = [view.nodes.get(nodeId), findLastPrimaryTask(view, volume)];
  if (node?.status.state !== 'ready') return undefined;
  const standbyTasks = [...view.tasks.byNode(nodeId)].filter(
    ({ service_labels }) => service_labels[STANDBY_LABEL] === volume.id,
  );
  const rejections = task
    ? TaskRequirements.forTask(task, view).listRejections(
        buildNodeInfoWithout(
          view,
          node,
          standbyTasks.map(({ id }) => id),
        ),
      )
    : [];
  if (rejections.length === 0 && node.spec.availability === 'active') return undefined;
  return `its standby is on ${getNodeName(node)}, which ${describeNodeProblem(node, rejections)}`;
}

/**
 * Returns the volume with a forced failover operation, which the leader then begins. The failover is only allowed if
 * the primary's data (the true copy) is lost, and all nodes have reported which copies of the volume they have (the
 * `survey`). Throws STANDBY_FAILED, and the errors of `ensureVolumeAllows`.
 */
export function withForcedFailover(
  moment: StoreMoment,
  volume: Volume,
  input: { id: string; automatic: boolean },
): Volume {
  const { view } = moment;
  const createError = (why: string): Error =>
    swarmError('STANDBY_FAILED', { why: `cannot promote the standby of ${volume.name}: ${why}` });
  ensureVolumeAllows(view, volume, 'forced failover');
  if (volume.survey !== 'done') throw createError('not all nodes have said yet what they have. See "swarm status"');
  /** The standby's copy. `asOf` is the time of its data, and Infinity if it has every confirmed commit. */
  const standby = findStandbyFallback(volume);
  if (!standby) throw createError('no standby has a copy of the database');
  if (!volume.in_use) throw createError('no service uses the volume. Deploy the database first');
  if (!isTrueCopyLost(volume, view))
    throw createError(
      `the primary's node is up. To switch over, use "swarm volume move ${shellQuote(formatStoredVolumeRef(view, volume))}"`,
    );
  const node = view.nodes.get(standby.nodeId);
  if (node?.status.state !== 'ready')
    throw createError(`its node ${formatNodeName(view, standby.nodeId)} ${describeNodeProblem(node, [])}`);
  const why = explainTakeoverObstacle(view, volume, node.id);
  if (why !== undefined) throw createError(why);
  if (standby.asOf === Infinity) throw createError('it is in sync, so the managers promote it as soon as it runs');
  return withOperation(moment, volume, 'forced failover', {
    ...input,
    kind: 'move',
    promotion: 'failover',
    forced: true,
    node_id: node.id,
  });
}
