/**
 * The transitions of the state machine for a PostgreSQL primary and its synchronous standby. Pure, and without a clock.
 * README.md has the invariants.
 *
 * The "pair" is the stored record of the two servers. Its epoch rises with each new primary. A "clone" is a standby's
 * copy of the data, with a random name. The "rule" (`SyncRule`) is the primary's setting that makes commits wait for
 * one clone.
 *
 * The phases of a pair:
 * - `async`: there is no rule.
 * - `joining`: the rule is being set.
 * - `in_sync`: the standby has every confirmed commit.
 * - `stopping`: the primary stops for a switchover.
 * - `promoting`: the standby becomes the primary.
 * - `leaving`: the rule is being removed.
 * - `in_doubt`: the managers were restored from a backup, so the record may be outdated.
 * - `reclaiming`: the primary's copy gets a higher epoch, after `in_doubt` or after the volume's data was replaced.
 */
import { must } from '../../../lib/assert.js';
import type {
  StandbyCallResult,
  StandbyPairInput,
  StandbyPair,
  StandbyPhase,
  PrimaryReport,
  StandbyStep,
  SyncRule,
} from './pair.js';

const withPhase = (pair: StandbyPair, phase: StandbyPhase): StandbyPair => ({ ...pair, phase });
const enterPhase = (pair: StandbyPair, phase: StandbyPhase): StandbyStep => ({ record: withPhase(pair, phase) });
const beginRuleRemoval = (pair: StandbyPair, rule: SyncRule): StandbyStep => enterPhase(pair, { is: 'leaving', rule });
const getStandbyNode = ({ standby }: StandbyPair): string => must(standby, 'the standby of a promotion').node;

/**
 * Returns the next step: store a new record of the pair, make a call to a node, or wait. The calls are `require` (set
 * the rule), `release` (remove it), `promote` and `reclaim`. A call depends on the record alone, so a deposed leader
 * can only repeat what raft has once agreed to.
 */
export function decideStandbyStep(pair: StandbyPair, input: StandbyPairInput): StandbyStep {
  const { phase, primary: node, epoch } = pair;
  if (input.forced && input.primary === 'lost' && phase.is !== 'promoting')
    return decideWhileForced(pair, input.forced, input);
  switch (phase.is) {
    case 'async':
      return requireReport(input, (report) => decideWhileAsync(pair, input, report));
    case 'joining':
      return requireReport(input, (report) => decideWhileJoining(pair, phase, input, report));
    case 'in_sync':
      return decideWhileInSync(pair, phase.rule, input);
    case 'stopping':
      return decideWhileStopping(pair, phase.rule, input);
    case 'promoting':
      return { call: { kind: 'promote', node: getStandbyNode(pair), clone: phase.rule.clone, epoch: epoch + 1 } };
    case 'leaving':
      return requireReport(input, () => ({ call: { kind: 'release', node, rule: phase.rule } }));
    case 'in_doubt':
      return decideWhileInDoubt(pair, input);
    case 'reclaiming':
      return { call: { kind: 'reclaim', node, found: phase.found, epoch } };
  }
}

/** Returns the record after the result of the call that `decideStandbyStep` has returned for it. */
export function applyCallResult(pair: StandbyPair, result: StandbyCallResult): StandbyPair {
  const { phase } = pair;
  switch (phase.is) {
    case 'joining':
      return withPhase(pair, typeof result === 'object' ? { ...phase, ...result } : { is: 'async' });
    case 'promoting':
      if (result === 'refused') return withPhase(pair, { is: 'leaving', rule: phase.rule });
      return { epoch: pair.epoch + 1, primary: getStandbyNode(pair), standby: undefined, phase: { is: 'async' } };
    case 'leaving':
      return withPhase(pair, { is: 'async' });
    case 'reclaiming':
      return withPhase(pair, { is: result === 'refused' ? 'in_doubt' : 'async' });
    case 'async':
    case 'in_sync':
    case 'stopping':
    case 'in_doubt':
      return pair;
  }
}

/** Returns what a node does with the server on its copy. `keep` means that it neither starts nor stops the server. */
export function decideServerAction({ primary, phase }: StandbyPair, node: string): 'run' | 'keep' | 'stop' {
  if (phase.is === 'in_doubt' || phase.is === 'reclaiming') return 'keep';
  return node === primary && phase.is !== 'stopping' && phase.is !== 'promoting' ? 'run' : 'stop';
}

/**
 * Calls `decide` with the primary's report, or waits if there is no report. `lost` means that the primary's data is
 * lost, as when its node is down. Nothing may change then, since even a lagging standby may be the best copy that is
 * left.
 */
function requireReport({ primary }: StandbyPairInput, decide: (report: PrimaryReport) => StandbyStep): StandbyStep {
  if (primary === 'lost') return { wait: 'primary lost, standby not in sync' };
  return typeof primary === 'object' ? decide(primary) : { wait: 'primary does not answer' };
}

/**
 * `replica` describes the standby that is streaming from the primary, if any. An `unfit` standby is one that should be
 * replaced. `unusedId` is a fresh random id.
 */
function decideWhileAsync(pair: StandbyPair, input: StandbyPairInput, { rule, replica }: PrimaryReport): StandbyStep {
  const { desired, standby, freeNode, unusedId } = input;
  // The primary has a rule although the record has none: a delayed call has set it, or the record was restored from
  // before it was set. Such a rule blocks all commits, so remove it.
  if (rule) return beginRuleRemoval(pair, rule);
  if (!pair.standby) {
    if (desired === 'no standby') return { wait: 'not wanted' };
    if (freeNode === undefined) return { wait: 'no free node' };
    return { record: { ...pair, standby: { id: unusedId, node: freeNode } } };
  }
  if (desired === 'no standby' || standby === 'unfit') return { record: { ...pair, standby: undefined } };
  if (standby === 'down' || !replica?.isCaughtUp) return { wait: 'standby catches up' };
  return enterPhase(pair, { is: 'joining', rule: { clone: replica.clone, token: unusedId } });
}

/**
 * All commits after the WAL position `barrier` have waited for the standby, so it is in sync once it has flushed that
 * far.
 */
function decideWhileJoining(
  pair: StandbyPair,
  phase: StandbyPhase & { is: 'joining' },
  input: StandbyPairInput,
  report: PrimaryReport,
): StandbyStep {
  const { rule, barrier } = phase;
  if (!canBeSynchronous(rule, input, report)) return beginRuleRemoval(pair, rule);
  if (barrier === undefined) return { call: { kind: 'require', node: pair.primary, rule } };
  if (!hasRule(report, rule)) return beginRuleRemoval(pair, rule);
  const hasReachedBarrier = report.replica !== undefined && report.replica.flushed >= barrier;
  return hasReachedBarrier ? enterPhase(pair, { is: 'in_sync', rule }) : { wait: 'standby catches up' };
}

function decideWhileInSync(pair: StandbyPair, rule: SyncRule, input: StandbyPairInput): StandbyStep {
  const { desired, primary, standby } = input;
  // If both are down, the record stays as it is, so that whichever returns first can serve.
  if (primary === 'lost') return standby === 'up' ? enterPhase(pair, { is: 'promoting', rule }) : { wait: 'both lost' };
  const isBroken = typeof primary === 'object' && !(hasRule(primary, rule) && canBeSynchronous(rule, input, primary));
  if (isBroken) return beginRuleRemoval(pair, rule);
  if (desired === 'switchover' && standby === 'up') return enterPhase(pair, { is: 'stopping', rule });
  return { wait: typeof primary === 'object' ? 'protected' : 'primary does not answer' };
}

function decideWhileStopping(
  pair: StandbyPair,
  rule: SyncRule,
  { desired, primary, standby }: StandbyPairInput,
): StandbyStep {
  if (desired !== 'switchover' || standby !== 'up') return enterPhase(pair, { is: 'in_sync', rule });
  const isPrimaryDown = primary === 'stopped' || primary === 'lost';
  return isPrimaryDown ? enterPhase(pair, { is: 'promoting', rule }) : { wait: 'primary stops' };
}

/**
 * A failover was forced (`input.forced`): promotes a clone that may lack commits, since that loss has been accepted.
 */
function decideWhileForced(
  pair: StandbyPair,
  { clone, ...standby }: NonNullable<StandbyPairInput['forced']>,
  input: StandbyPairInput,
): StandbyStep {
  if (pair.standby?.id !== standby.id) return { record: { ...pair, standby } };
  const rule = { clone, token: input.unusedId };
  return input.standby === 'up' ? enterPhase(pair, { is: 'promoting', rule }) : { wait: 'both lost' };
}

/**
 * The managers were restored from a backup. Since that backup, any node may have become the primary, and any standby
 * may have fallen out of sync. So the copy with the highest epoch becomes the primary, without a standby.
 */
function decideWhileInDoubt(pair: StandbyPair, { copies }: StandbyPairInput): StandbyStep {
  if (!copies) return { wait: 'nodes must answer' };
  const [latest] = copies.toSorted((a, b) => b.epoch - a.epoch);
  if (!latest || latest.epoch < pair.epoch) return { wait: 'latest copy missing' };
  // Skip one epoch: a promotion from before the restore may still arrive, and would take the next one.
  const epoch = latest.epoch + 2;
  const phase: StandbyPhase = { is: 'reclaiming', found: latest.epoch };
  return { record: { epoch, primary: latest.node, standby: undefined, phase } };
}

/** Whether the primary has exactly this rule. Each rule has a unique `token`. */
const hasRule = (report: PrimaryReport, { token }: SyncRule): boolean => report.rule?.token === token;

/**
 * Whether the standby is wanted, runs, and streams with the rule's clone. A `blocked` standby counts: it runs, although
 * its node could not start a primary.
 */
const canBeSynchronous = (
  { clone }: SyncRule,
  { desired, standby }: StandbyPairInput,
  { replica }: PrimaryReport,
): boolean => desired !== 'no standby' && (standby === 'up' || standby === 'blocked') && replica?.clone === clone;
