/** Decides about a release in the minutes after its deploy, and for as long as it has a fault. Pure. */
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

/** `history`: that of a stack with no revision under way. */
export function watch(evidence: Evidence, history: History): { changes: StoreChange[]; again?: Millis } {
  const { view, now } = evidence;
  const last = history.at(-1);
  if (!last || clusterLevel(view) < FAULTS_LEVEL) return { changes: [] };
  // What a user has made of the release since says nothing about it.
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

/** Only the last good release was checked for the role of whoever has asked. A first release stays. */
function goesBack(history: History, { ended_at, rollback_within }: StackRevision, { kind, at }: Fault): boolean {
  const isAsked = parseTime(at) < parseTime(ended_at) + nanosToMillis(rollback_within);
  const target = rollbackTarget(history);
  return isAsked && kind !== 'still_fails' && target !== undefined && target === lastGood(history.slice(0, -1));
}

const withoutLogins = (revisions: History): StoreChange[] =>
  revisions
    .filter(({ former_logins }) => Object.keys(former_logins).length > 0)
    .map((revision) => write('update', { ...revision, former_logins: {} }));
