/**
 * Builds the status that tells users what a PostgreSQL standby is waiting for. Also writes what the leader has observed
 * of the standby into the record of the database's volume. Pure: the `with…` functions return an updated record.
 */
import { parseTime, formatRfc3339, type Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { isPromoting } from '../../../model/volume/activity.js';
import { formatStandbyName, shouldHaveStandby } from '../../../model/volume/standby.js';
import type { StandbyStatus, Volume } from '../../../proto/types.js';
import { explainTakeoverObstacle } from '../../rules/placement/takeover.js';
import { computeWaitEnd } from '../../rules/tasks/wait.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { withOperationEnded } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/kinds.js';
import { isNodeGone } from '../backups/nodes.js';
import { withClone, withStreamingProof } from './clones.js';
import { explainStandbyObstacle } from './pair-input.js';
import type { StandbyWaitReason } from './pair.js';
import { chooseStandbyNode, type StandbyObservation } from './placement.js';
import { getStandbyStatus, withStandby, withProgressStep } from './record.js';

/** The kind of problem (`trouble`), and the text for users (`waits_for`). */
export type StandbyNote = Pick<StandbyStatus, 'trouble' | 'waits_for'>;

/**
 * `wait` is the reason that the leader's reconciliation has given for waiting. `observation.examination` is the result
 * of querying the primary, if it has answered.
 */
export function describeStandbyWait(
  view: StoreView,
  volume: Volume,
  wait: StandbyWaitReason,
  observation: StandbyObservation,
): StandbyNote {
  if (!shouldHaveStandby(volume)) return { trouble: 'none', waits_for: '' };
  const { node_id, failed_nodes } = getStandbyStatus(volume);
  const obstacle =
    explainStandbyObstacle(view, volume, observation.examination) ||
    explainMissingNode(view, volume, wait, observation);
  if (obstacle) return { trouble: 'impossible', waits_for: obstacle };
  const takeoverObstacle = view.nodes.get(node_id)?.reboot ? undefined : explainTakeoverObstacle(view, volume, node_id);
  if (takeoverObstacle) return { trouble: 'cannot_take_over', waits_for: takeoverObstacle };
  if (observation.failure)
    return {
      trouble: 'failing',
      waits_for: `its standby fails on ${formatNodeName(view, node_id)}: ${observation.failure.error}`,
    };
  const earlierFailures = Object.entries(failed_nodes).map(
    ([id, error]) => `A standby has failed on ${formatNodeName(view, id)}: ${error}`,
  );
  return {
    trouble: 'none',
    waits_for: [describeWaitReason(wait, volume), ...(wait === 'standby catches up' ? earlierFailures : [])].join('. '),
  };
}

function explainMissingNode(
  view: StoreView,
  volume: Volume,
  wait: StandbyWaitReason,
  observation: StandbyObservation,
): string {
  const lacksNode =
    wait === 'no free node' || (wait === 'standby catches up' && isNodeGone(view, getStandbyStatus(volume).node_id));
  if (!lacksNode || chooseStandbyNode(view, volume, observation)) return '';
  const nodeWithoutRoom = chooseStandbyNode(view, volume, { ...observation, freeBytes: () => Infinity });
  return (
    describeWaitReason('no free node', volume) +
    (nodeWithoutRoom ? `, which needs ${formatDockerBytes(observation.neededBytes)} of free disk space` : '')
  );
}

/**
 * Records the standby's lag, a failure that has lasted, and which copy of the data (`clone`) streams from the primary.
 * `withStreamingProof` records whether the standby has streamed since the primary last restarted. `examination` is the
 * result of querying the primary, and has a `replica` while a standby is streaming.
 */
export function withObservation(view: StoreView, volume: Volume, { examination, failure }: StandbyObservation): Volume {
  const { node_id, failed_nodes } = getStandbyStatus(volume);
  const examined = examination ? withStreamingProof(view, volume, examination.replica !== undefined) : volume;
  return withStandby(withClone(view, examined, examination?.replica?.clone), {
    // Rounded to MiB, since an exact figure would cause a raft write in each reconciliation.
    lag_bytes: Math.floor((examination?.lagBytes ?? 0) / 2 ** 20) * 2 ** 20,
    ...(examination?.data && { logical_slots: examination.logicalSlots }),
    ...(failure?.isLasting && { failed_nodes: { ...failed_nodes, [node_id]: failure.error } }),
  });
}

/**
 * Writes the note into the volume's record. While the standby is being promoted to primary, the note also becomes the
 * progress text of that operation. `forced` marks a failover to a standby that may lack confirmed commits. `hold` is
 * set once the operation has stopped the primary. Until then, the operation fails after a timeout, with the note as its
 * reason.
 */
export function withNote(storedVolume: Volume, note: StandbyNote, now: Millis): Volume {
  const [previous, { trouble }] = [getStandbyStatus(storedVolume), note];
  const waits_for = truncateToBytes(note.waits_for, limits.status_text_bytes_max);
  const trouble_since =
    trouble === 'none' ? '' : trouble === previous.trouble ? previous.trouble_since : formatRfc3339(now);
  const volume = withStandby(storedVolume, { trouble, trouble_since, waits_for });
  const { operation, hold } = volume;
  if (!operation || !isPromoting(volume)) return volume;
  if (hold) return trouble === 'error' ? withProgressStep(volume, `trying the promotion again: ${waits_for}`) : volume;
  const reason = waits_for || 'its standby cannot take over';
  const timeout = operation.forced ? limits.forced_failover_wait_ms : limits.switchover_wait_ms;
  if (computeWaitEnd(parseTime(operation.requested_at), timeout, now) <= now)
    return withOperationEnded(volume, { state: 'failed', message: reason }, now);
  return withProgressStep(
    volume,
    operation.forced && trouble === 'none' ? 'starting the standby' : `waiting: ${reason}`,
  );
}

/**
 * The first three reasons need no text. `x-standby` is the stack file's setting that asks for a standby. `protected`
 * means that the standby is in sync.
 */
const describeWaitReason = (wait: StandbyWaitReason, volume: Volume): string =>
  ({
    protected: '',
    'not wanted': '',
    'primary stops': '',
    'no free node': 'no other node can run a standby: add a node, or deploy without x-standby',
    'standby catches up': `its standby has not caught up. "swarm service logs ${formatStandbyName(getStandbyStatus(volume).id)}" shows what it does`,
    'primary does not answer': 'its primary does not answer',
    'primary lost, standby not in sync': 'its primary is lost, and no standby has all confirmed commits',
    'both lost': 'its primary is lost, and its standby does not run',
    'nodes must answer': 'the managers were restored, and any node may have become the primary since',
    'latest copy missing': 'no node has the copy of its last primary',
  })[wait];
