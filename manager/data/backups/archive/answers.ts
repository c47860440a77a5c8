/**
 * Decides the step that follows the result or the failure of a node call while a database's WAL archive is reconciled.
 * A "receiver" streams the WAL to another node, which ships it to the backup target in "parts". A "chain" is one
 * unbroken history of WAL. state.ts describes the calls. Pure.
 */
import { parseTime } from '../../../../lib/clock.js';
import { cut } from '../../../../lib/cut.js';
import { limits } from '../../../../lib/limits.js';
import { allStored, withoutLeftNode } from '../../../rules/volumes/archive-status.js';
import { servingTask } from '../backup-plan.js';
import { newChain } from './chain.js';
import { receiverName } from './receiver.js';
import { needlessParts } from './retention.js';
import type { Answer, Call, State, Step } from './state.js';

export function afterAnswer(state: State, answer: Answer): Step {
  const { status } = state;
  switch (answer.kind) {
    case 'seal': {
      const { fingerprint } = answer.result;
      return { ...(fingerprint > status.fingerprint && { status: { fingerprint } }), memory: { isSealed: true } };
    }
    case 'examine':
      return 'awaits' in answer.result ? waiting(state, answer.result.awaits) : { progress: { report: answer.result } };
    case 'ship':
      return afterShipment(state, answer);
    case 'clear':
      return { status: withoutLeftNode(status, answer.nodeId) };
    case 'list':
      return afterListing(state, answer);
    case 'release':
      return { status: { chain: '', identity: '', fingerprint: '', task_id: '', gap_since: '', replaced_at: '' } };
    case 'close':
    case 'forget':
      return {};
  }
}

/**
 * Whether a failure of the call can be ignored. The next shipment also stores the end of an old chain, and obsolete
 * parts only take up space until the next cleanup.
 */
export const mayFail = ({ kind }: Call): boolean => kind === 'close' || kind === 'list' || kind === 'forget';

/** `call` is undefined if a decision or a write has failed, rather than a call. */
export function afterFailure({ view, volume, progress: { task } }: State, why: string, call?: Call): Step {
  if (call && mayFail(call)) return {};
  if (call?.kind === 'clear') return { progress: { failure: shortened(why) } };
  // Without the fingerprint (a checksum of the WAL), nothing proves that the next task continues the chain.
  if (call?.kind === 'seal')
    return task ? { status: { identity: '', began_because: shortened(why) }, memory: { isSealed: true } } : {};
  // Commands fail when their task stops. That is not an error, so just reconcile again.
  if (task && servingTask(view, volume, task.service_name)?.id !== task.id) return { next: 0 };
  return failed(why);
}

/** Polls again soon, or fails after a timeout. A database and its receiver may take some time to start. */
export function waiting({ memory, monotonic }: State, why: string): Step {
  const { waitsSince = monotonic } = memory;
  const isPatient = monotonic - waitsSince < limits.archive_patience_ms;
  return isPatient ? { memory: { waitsSince }, next: limits.archive_look_ms } : failed(why);
}

const shortened = (why: string): string => cut(why, limits.status_text_bytes_max);
const failed = (why: string): Step => ({ status: { failure: shortened(why) }, next: limits.archive_interval_ms });

function afterShipment(state: State, { content, result }: Extract<Answer, { kind: 'ship' }>): Step {
  const { report } = state.progress;
  if (report?.receiver === 'current') {
    // The receiver has all of the database's WAL, so the WAL in the target belongs to a history that the database has
    // left.
    if (result.lacksArchived) return { status: newChain(state, report, 'rewound'), next: 0 };
    if (result.next < report.segment)
      return failed(
        `the WAL receiver's volume lacks segments that the database has sent. For a new receiver, use "swarm service rm ${receiverName(state.volume.id)}"`,
      );
  }
  const status = { next_segment: result.next, ...allStored(state.status) };
  return { ...(result.next !== '' && { status }), memory: { shipped: content } };
}

function afterListing({ volume, status, now }: State, { result }: Extract<Answer, { kind: 'list' }>): Step {
  const { chain } = status;
  const bases = result.backups.flatMap(({ base }) => base ?? []);
  const needless = needlessParts(result.parts, bases, chain).map(({ snapshot }) => snapshot);
  // A restore uses the last base backup. After the managers were restored from a backup, that base backup may belong to
  // a chain that they no longer know.
  const last = result.backups.findLast(({ time, suspect }) => !suspect && parseTime(time) <= now);
  const { last_good_at: known, last_snapshot: snapshot, suspect } = volume.backup_status;
  const isOvertaken = last && last.base?.chain !== chain && last.snapshot !== snapshot && last.time > known && !suspect;
  if (isOvertaken) return { status: { has_base: false, began_because: 'the target has a later backup of other data' } };
  return {
    status: { restorable_from: bases.find((base) => base.chain === chain)?.ended ?? '' },
    ...(needless.length > 0 && { progress: { needless } }),
  };
}
