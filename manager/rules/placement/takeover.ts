/**
 * Checks whether the standby of a database can take over from its primary, and builds the request for a forced
 * failover, which promotes a lagging standby. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { STANDBY_LABEL } from '../../../model/labels.js';
import { isJob } from '../../../model/service/job-runs.js';
import { checkAdmits } from '../../../model/volume/arbiter.js';
import { isTrueCopyLost, standbyFallback } from '../../../model/volume/fallbacks.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';
import { nodeName } from '../objects/resolve.js';
import { Demands } from './demands.js';
import { nodeWithout } from './place.js';
import type { Moment } from '../tasks/plan.js';
import { boundServices, refOf, shownNode } from '../volumes/find.js';
import { withOperation } from '../volumes/operation.js';
import { troubleOf } from '../volumes/waits.js';

/**
 * Returns the service of the primary database. If `x-standby` was removed from it, the service is returned only until
 * its standby is gone, even if it has been renamed meanwhile.
 */
export function primaryService(view: StoreView, volume: Volume): Service | undefined {
  const services = boundServices(view, volume).filter((service) => !isJob(service));
  const former = volume.standby?.service ?? '';
  const keyed = services.find(({ spec }) => spec.volumes.some(({ standby }) => standby));
  return keyed ?? (former === '' ? undefined : (view.services.byName(former) ?? services[0]));
}

/** Returns the newest task of the database, whether it runs or not. */
export const lastPrimaryTask = (view: StoreView, volume: Volume): Task | undefined =>
  [...view.tasks.byService(primaryService(view, volume)?.id ?? '')].at(-1);

/**
 * Returns why the database's task could not start on a node that is up, even after the standby there has freed its
 * resources.
 */
export function whyNoTakeover(view: StoreView, volume: Volume, nodeId: string): string | undefined {
  const [node, task] = [view.nodes.get(nodeId), lastPrimaryTask(view, volume)];
  if (node?.status.state !== 'ready') return undefined;
  const own = [...view.tasks.byNode(nodeId)].filter(
    ({ service_labels }) => service_labels[STANDBY_LABEL] === volume.id,
  );
  const refusals = task
    ? Demands.of(task, view).refusals(
        nodeWithout(
          view,
          node,
          own.map(({ id }) => id),
        ),
      )
    : [];
  if (refusals.length === 0 && node.spec.availability === 'active') return undefined;
  return `its standby is on ${nodeName(node)}, which ${troubleOf(node, refusals)}`;
}

/**
 * Returns the volume with a forced failover operation, which the leader then begins. Throws STANDBY_FAILED, and the
 * errors of `checkAdmits`.
 */
export function withForcedFailover(moment: Moment, volume: Volume, input: { id: string; automatic: boolean }): Volume {
  const { view } = moment;
  const refused = (why: string): Error =>
    swarmError('STANDBY_FAILED', { why: `cannot promote the standby of ${volume.name}: ${why}` });
  checkAdmits(view, volume, 'forced failover');
  if (volume.survey !== 'done') throw refused('not all nodes have said yet what they have. See "swarm status"');
  const standby = standbyFallback(volume);
  if (!standby) throw refused('no standby has a copy of the database');
  if (!volume.in_use) throw refused('no service uses the volume. Deploy the database first');
  if (!isTrueCopyLost(volume, view))
    throw refused(
      `the primary's node is up. To switch over, use "swarm volume move ${shellQuote(refOf(view, volume))}"`,
    );
  const node = view.nodes.get(standby.nodeId);
  if (node?.status.state !== 'ready')
    throw refused(`its node ${shownNode(view, standby.nodeId)} ${troubleOf(node, [])}`);
  const why = whyNoTakeover(view, volume, node.id);
  if (why !== undefined) throw refused(why);
  if (standby.asOf === Infinity) throw refused('it is in sync, so the managers promote it as soon as it runs');
  return withOperation(moment, volume, 'forced failover', {
    ...input,
    kind: 'move',
    promotion: 'failover',
    forced: true,
    node_id: node.id,
  });
}
