/** The rules about databases with `x-standby`. */
import type { Volume } from '../../proto/types.js';
import { wantsNoTasks } from '../service/stopped.js';
import { isBeingRestored, isPromoting } from '../volume/activity.js';
import { waysWithout } from '../volume/doubts.js';
import { namesIn } from '../volume/refs.js';
import { isInSync, wantsStandby } from '../volume/standby.js';
import type { Facts, Finding, HealthView } from './problem.js';

const hasLostNode = ({ node_id }: Volume, view: HealthView): boolean =>
  node_id !== '' && (view.nodes.get(node_id)?.status.state ?? 'down') === 'down';

const shouldRun = ({ services }: Volume, view: HealthView): boolean =>
  services.flatMap((name) => view.services.byName(name) ?? []).some((service) => !wantsNoTasks(service));

export function failoverBlocked(volume: Volume, { view, now }: Facts): Finding | undefined {
  if (!wantsStandby(volume) || !hasLostNode(volume, view) || !shouldRun(volume, view)) return undefined;
  const isPossible = isInSync(volume) || isPromoting(volume);
  const why = volume.standby?.waits_for ?? '';
  if ((isPossible && why === '') || isBeingRestored(volume)) return undefined;
  const title = `database in volume ${volume.id} does not fail over`;
  const node = namesIn(view).get(volume.node_id);
  const back = node === undefined ? 'Its node was removed' : `Bring ${node} back, and no commit is lost`;
  return {
    title,
    text: `${title}: ${isPossible ? 'its standby cannot be promoted' : 'no standby is known to have all confirmed commits'}`,
    detail: why,
    since: now,
    advice: `${back}. To do without it, ${waysWithout(volume, view).join(', or ')}`,
  };
}

export function databaseUnprotected(volume: Volume, { view, now }: Facts): Finding | undefined {
  if (!wantsStandby(volume) || isInSync(volume) || isPromoting(volume)) return undefined;
  if (hasLostNode(volume, view) || !volume.has_data || !shouldRun(volume, view)) return undefined;
  const title = `database in volume ${volume.id} is unprotected`;
  return {
    title,
    text: `${title}: no standby is in sync, so it cannot fail over`,
    // It may quote what PostgreSQL has printed.
    detail: volume.standby?.waits_for ?? '',
    since: now,
    advice: `The managers set up a standby by themselves. "swarm volume inspect --pretty ${volume.id}" shows what they wait for`,
  };
}
