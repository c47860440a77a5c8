/**
 * Builds the status that tells users what a database's standby is waiting for, and stores the leader's observations in
 * the volume's record. Pure.
 */
import { parseTime, rfc3339, type Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { bytesSize } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { isPromoting } from '../../../model/volume/activity.js';
import { standbyName, wantsStandby } from '../../../model/volume/standby.js';
import type { StandbyStatus, Volume } from '../../../proto/types.js';
import { whyNoTakeover } from '../../rules/placement/takeover.js';
import { waitsUntil } from '../../rules/tasks/wait.js';
import { shownNode } from '../../rules/volumes/find.js';
import { ended } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/kinds.js';
import { isGone } from '../backups/nodes.js';
import { withClone, withProof } from './clones.js';
import { obstacleOf } from './facts.js';
import type { Wait } from './pair.js';
import { freeNode, type Observation } from './placement.js';
import { standbyOf, withStandby, withStep } from './record.js';

export type Note = Pick<StandbyStatus, 'trouble' | 'waits_for'>;

export function noteOn(view: StoreView, volume: Volume, wait: Wait, seen: Observation): Note {
  if (!wantsStandby(volume)) return { trouble: 'none', waits_for: '' };
  const { node_id, failed_nodes } = standbyOf(volume);
  const obstacle = obstacleOf(view, volume, seen.found) || whyNoNode(view, volume, wait, seen);
  if (obstacle) return { trouble: 'impossible', waits_for: obstacle };
  const blocked = view.nodes.get(node_id)?.reboot ? undefined : whyNoTakeover(view, volume, node_id);
  if (blocked) return { trouble: 'cannot_take_over', waits_for: blocked };
  if (seen.failure)
    return { trouble: 'failing', waits_for: `its standby fails on ${shownNode(view, node_id)}: ${seen.failure.error}` };
  const earlier = Object.entries(failed_nodes).map(
    ([id, error]) => `A standby has failed on ${shownNode(view, id)}: ${error}`,
  );
  return {
    trouble: 'none',
    waits_for: [waitText(wait, volume), ...(wait === 'standby catches up' ? earlier : [])].join('. '),
  };
}

function whyNoNode(view: StoreView, volume: Volume, wait: Wait, seen: Observation): string {
  const lacksNode =
    wait === 'no free node' || (wait === 'standby catches up' && isGone(view, standbyOf(volume).node_id));
  if (!lacksNode || freeNode(view, volume, seen)) return '';
  const lacksRoom = freeNode(view, volume, { ...seen, freeBytes: () => Infinity });
  return (
    waitText('no free node', volume) +
    (lacksRoom ? `, which needs ${bytesSize(seen.neededBytes)} of free disk space` : '')
  );
}

export function withObservation(view: StoreView, volume: Volume, { found, failure }: Observation): Volume {
  const { node_id, failed_nodes } = standbyOf(volume);
  const examined = found ? withProof(view, volume, found.replica !== undefined) : volume;
  return withStandby(withClone(view, examined, found?.replica?.clone), {
    // Rounded to MiB, since an exact figure would cause a raft write in each reconciliation.
    lag_bytes: Math.floor((found?.lagBytes ?? 0) / 2 ** 20) * 2 ** 20,
    ...(found?.data && { logical_slots: found.logicalSlots }),
    ...(failure?.isLasting && { failed_nodes: { ...failed_nodes, [node_id]: failure.error } }),
  });
}

/**
 * Stores the note. A promotion shows it as its progress, and a promotion that has not begun fails with it after a
 * timeout.
 */
export function withNote(stored: Volume, note: Note, now: Millis): Volume {
  const [before, { trouble }] = [standbyOf(stored), note];
  const waits_for = cut(note.waits_for, limits.status_text_bytes_max);
  const trouble_since = trouble === 'none' ? '' : trouble === before.trouble ? before.trouble_since : rfc3339(now);
  const volume = withStandby(stored, { trouble, trouble_since, waits_for });
  const { operation, hold } = volume;
  if (!operation || !isPromoting(volume)) return volume;
  if (hold) return trouble === 'error' ? withStep(volume, `trying the promotion again: ${waits_for}`) : volume;
  const why = waits_for || 'its standby cannot take over';
  const patience = operation.forced ? limits.forced_failover_wait_ms : limits.switchover_wait_ms;
  if (waitsUntil(parseTime(operation.requested_at), patience, now) <= now)
    return ended(volume, { state: 'failed', message: why }, now);
  return withStep(volume, operation.forced && trouble === 'none' ? 'starting the standby' : `waiting: ${why}`);
}

const waitText = (wait: Wait, volume: Volume): string =>
  ({
    protected: '',
    'not wanted': '',
    'primary stops': '',
    'no free node': 'no other node can run a standby: add a node, or deploy without x-standby',
    'standby catches up': `its standby has not caught up. "swarm service logs ${standbyName(standbyOf(volume).id)}" shows what it does`,
    'primary does not answer': 'its primary does not answer',
    'primary lost, standby not in sync': 'its primary is lost, and no standby has all confirmed commits',
    'both lost': 'its primary is lost, and its standby does not run',
    'nodes must answer': 'the managers were restored, and any node may have become the primary since',
    'latest copy missing': 'no node has the copy of its last primary',
  })[wait];
