/**
 * Watches a release for faults (crashes or HTTP errors) in the minutes after its deploy, and rolls it back if
 * `--rollback-within` asks for that. A release with a fault is watched until it recovers. Pure.
 */
import { nanosToMillis, parseTime, type Millis } from '../../../lib/clock.js';
import { FAULTS_LEVEL } from '../../../model/features/table.js';
import { lastGood, rollbackTarget } from '../../../model/revision/stack-history.js';
import { SAMPLE_EVERY } from '../../../model/usage/use.js';
import type { StackRevision } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import type { StoreChange } from '../../store/types.js';
import { hasRecovered, laterFaultOf, type Evidence, type Fault } from './faults.js';
import { interferenceWith } from './observer.js';
import { watchedUntil, write } from './revision.js';
import { rollbackOf } from './rollback.js';

type History = readonly StackRevision[];

/** `history` must have no revision in progress. If `again` is set, decide again at that time. */
export function watch(evidence: Evidence, history: History): { changes: StoreChange[]; again?: Millis } {
  const { view, now } = evidence;
  const last = history.at(-1);
  if (!last || clusterLevel(view) < FAULTS_LEVEL) return { changes: [] };
  // If a user has changed the services since, their failures say nothing about the release.
  const isInForce = last.state === 'succeeded' && interferenceWith(view, last) === undefined;
  if (!isInForce || !(last.fault || now < watchedUntil(last))) return { changes: withoutLogins(history) };
  if (last.fault) {
    const isWell = hasRecovered(evidence, last, last.fault);
    const changes = isWell ? [write('update', { ...last, fault: null })] : withoutLogins(history);
    return { changes, again: now + SAMPLE_EVERY };
  }
  const fault = laterFaultOf(evidence, last);
  if (!fault) return { changes: withoutLogins(history.slice(0, -1)), again: now + SAMPLE_EVERY };
  const noted = write('update', { ...last, fault, former_logins: {} });
  return { changes: goesBack(history, last, fault) ? [noted, write('create', rollbackOf(evidence, last))] : [noted] };
}

/**
 * Only a rollback to the last good release was authorized for the requesting user's role. A stack's first release is
 * never rolled back here.
 */
function goesBack(history: History, { ended_at, rollback_within }: StackRevision, { kind, at }: Fault): boolean {
  const isAsked = parseTime(at) < parseTime(ended_at) + nanosToMillis(rollback_within);
  const target = rollbackTarget(history);
  return isAsked && kind !== 'still_fails' && target !== undefined && target === lastGood(history.slice(0, -1));
}

/** Deletes the registry logins that were saved for a rollback which can no longer happen. */
const withoutLogins = (revisions: History): StoreChange[] =>
  revisions
    .filter(({ former_logins }) => Object.keys(former_logins).length > 0)
    .map((revision) => write('update', { ...revision, former_logins: {} }));
