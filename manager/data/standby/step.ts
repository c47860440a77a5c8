/**
 * The transitions of the state machine for a database's primary and its synchronous standby. The "rule" is the
 * primary's setting that makes commits wait for one "clone" (the standby's copy of the data), and the epoch rises with
 * each new primary. Pure, and without a clock. pair.ts has the phases, and README.md the invariants.
 */
import { must } from '../../../lib/assert.js';
import type { Answer, Facts, Pair, Phase, PrimaryReport, Step, SyncRule } from './pair.js';

const withPhase = (pair: Pair, phase: Phase): Pair => ({ ...pair, phase });
const enter = (pair: Pair, phase: Phase): Step => ({ record: withPhase(pair, phase) });
const leave = (pair: Pair, rule: SyncRule): Step => enter(pair, { is: 'leaving', rule });
const standbyNode = ({ standby }: Pair): string => must(standby, 'the standby of a promotion').node;

/** A call depends on the record alone, so a deposed leader can only repeat what raft has once agreed to. */
export function nextStep(pair: Pair, facts: Facts): Step {
  const { phase, primary: node, epoch } = pair;
  if (facts.forced && facts.primary === 'lost' && phase.is !== 'promoting')
    return whileForced(pair, facts.forced, facts);
  switch (phase.is) {
    case 'async':
      return withReport(facts, (report) => whileAsync(pair, facts, report));
    case 'joining':
      return withReport(facts, (report) => whileJoining(pair, phase, facts, report));
    case 'in_sync':
      return whileInSync(pair, phase.rule, facts);
    case 'stopping':
      return whileStopping(pair, phase.rule, facts);
    case 'promoting':
      return { call: { kind: 'promote', node: standbyNode(pair), clone: phase.rule.clone, epoch: epoch + 1 } };
    case 'leaving':
      return withReport(facts, () => ({ call: { kind: 'release', node, rule: phase.rule } }));
    case 'in_doubt':
      return whileInDoubt(pair, facts);
    case 'reclaiming':
      return { call: { kind: 'reclaim', node, found: phase.found, epoch } };
  }
}

/** Returns the record after the result of the call that `decideStandbyStep` has returned for it. */
export function afterAnswer(pair: Pair, answer: Answer): Pair {
  const { phase } = pair;
  switch (phase.is) {
    case 'joining':
      return withPhase(pair, typeof answer === 'object' ? { ...phase, ...answer } : { is: 'async' });
    case 'promoting':
      if (answer === 'refused') return withPhase(pair, { is: 'leaving', rule: phase.rule });
      return { epoch: pair.epoch + 1, primary: standbyNode(pair), standby: undefined, phase: { is: 'async' } };
    case 'leaving':
      return withPhase(pair, { is: 'async' });
    case 'reclaiming':
      return withPhase(pair, { is: answer === 'refused' ? 'in_doubt' : 'async' });
    case 'async':
    case 'in_sync':
    case 'stopping':
    case 'in_doubt':
      return pair;
  }
}

/** Returns what a node does with the server on its copy. `keep` means that it neither starts nor stops the server. */
export function orderFor({ primary, phase }: Pair, node: string): 'run' | 'keep' | 'stop' {
  if (phase.is === 'in_doubt' || phase.is === 'reclaiming') return 'keep';
  return node === primary && phase.is !== 'stopping' && phase.is !== 'promoting' ? 'run' : 'stop';
}

/**
 * Waits unless the primary has reported. Without the primary, even a lagging standby may be the best copy that is left.
 */
function withReport({ primary }: Facts, decide: (report: PrimaryReport) => Step): Step {
  if (primary === 'lost') return { wait: 'primary lost, standby not in sync' };
  return typeof primary === 'object' ? decide(primary) : { wait: 'primary does not answer' };
}

function whileAsync(pair: Pair, facts: Facts, { rule, replica }: PrimaryReport): Step {
  const { desired, standby, freeNode, unusedId } = facts;
  // A delayed call has set this rule, or a restored record has forgotten it. It blocks all commits, so remove it.
  if (rule) return leave(pair, rule);
  if (!pair.standby) {
    if (desired === 'no standby') return { wait: 'not wanted' };
    if (freeNode === undefined) return { wait: 'no free node' };
    return { record: { ...pair, standby: { id: unusedId, node: freeNode } } };
  }
  if (desired === 'no standby' || standby === 'unfit') return { record: { ...pair, standby: undefined } };
  if (standby === 'down' || !replica?.isCaughtUp) return { wait: 'standby catches up' };
  return enter(pair, { is: 'joining', rule: { clone: replica.clone, token: unusedId } });
}

function whileJoining(pair: Pair, phase: Phase & { is: 'joining' }, facts: Facts, report: PrimaryReport): Step {
  const { rule, barrier } = phase;
  if (!canServe(rule, facts, report)) return leave(pair, rule);
  if (barrier === undefined) return { call: { kind: 'require', node: pair.primary, rule } };
  if (!hasRule(report, rule)) return leave(pair, rule);
  const hasAll = report.replica !== undefined && report.replica.flushed >= barrier;
  return hasAll ? enter(pair, { is: 'in_sync', rule }) : { wait: 'standby catches up' };
}

function whileInSync(pair: Pair, rule: SyncRule, facts: Facts): Step {
  const { desired, primary, standby } = facts;
  // If both are down, the record stays as it is, so that whichever returns first can serve.
  if (primary === 'lost') return standby === 'up' ? enter(pair, { is: 'promoting', rule }) : { wait: 'both lost' };
  const isBroken = typeof primary === 'object' && !(hasRule(primary, rule) && canServe(rule, facts, primary));
  if (isBroken) return leave(pair, rule);
  if (desired === 'switchover' && standby === 'up') return enter(pair, { is: 'stopping', rule });
  return { wait: typeof primary === 'object' ? 'protected' : 'primary does not answer' };
}

function whileStopping(pair: Pair, rule: SyncRule, { desired, primary, standby }: Facts): Step {
  if (desired !== 'switchover' || standby !== 'up') return enter(pair, { is: 'in_sync', rule });
  const hasEnded = primary === 'stopped' || primary === 'lost';
  return hasEnded ? enter(pair, { is: 'promoting', rule }) : { wait: 'primary stops' };
}

function whileForced(pair: Pair, { clone, ...standby }: NonNullable<Facts['forced']>, facts: Facts): Step {
  if (pair.standby?.id !== standby.id) return { record: { ...pair, standby } };
  const rule = { clone, token: facts.unusedId };
  return facts.standby === 'up' ? enter(pair, { is: 'promoting', rule }) : { wait: 'both lost' };
}

/** Any node may have become the primary since the managers' backup, and any standby may have left. */
function whileInDoubt(pair: Pair, { copies }: Facts): Step {
  if (!copies) return { wait: 'nodes must answer' };
  const [latest] = copies.toSorted((a, b) => b.epoch - a.epoch);
  if (!latest || latest.epoch < pair.epoch) return { wait: 'latest copy missing' };
  // Skip one epoch: a promotion from before the restore may still arrive, and would take the next one.
  const epoch = latest.epoch + 2;
  const phase: Phase = { is: 'reclaiming', found: latest.epoch };
  return { record: { epoch, primary: latest.node, standby: undefined, phase } };
}

const hasRule = (report: PrimaryReport, { token }: SyncRule): boolean => report.rule?.token === token;

const canServe = ({ clone }: SyncRule, { desired, standby }: Facts, { replica }: PrimaryReport): boolean =>
  desired !== 'no standby' && (standby === 'up' || standby === 'blocked') && replica?.clone === clone;
