/** Serves the cluster's health report. Unlike other calls, this one also works without a quorum. */
import type { Clock } from '../../lib/clock.js';
import { hasCode, messageOf, SwarmError } from '../../lib/errors.js';
import { inSlices, type Steps } from '../../lib/slices.js';
import type { Call } from '../../model/cluster-api.js';
import type { Facts } from '../../model/health/problem.js';
import { healthOf } from '../../model/health/report.js';
import { timesOf } from '../../model/health/times.js';
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import { unary } from '../../proto/rpc/client.js';
import type { GroupMember } from '../cluster/members/group.js';
import { whyRefused } from '../rules/objects/callers.js';
import { explainUnmovable } from '../rules/placement/move-obstacles.js';
import { findSpreadHints } from '../services/rebalance/hint.js';
import type { Store, StoreView } from '../store/types.js';
import type { LeaderOptions } from './through-leader.js';

const LEADER_TIMEOUT_MS = 5_000;

export interface HealthOptions
  extends Pick<LeaderOptions, 'leaderAddr' | 'leaderLink'>, Pick<Facts, 'measured' | 'sinceOf' | 'wasExplained'> {
  store: Store;
  group: GroupMember;
  clock: Clock;
  barrier: () => Promise<void>;
}

export async function getHealth(options: HealthOptions, { caller, signal }: Call): Promise<Health> {
  const { store, group, clock, measured, sinceOf, wasExplained } = options;
  const outage = await options.barrier().then(() => undefined, outageOf);
  const refusal = whyRefused(store.view, caller, 'managers');
  if (refusal) throw refusal;
  // Only the leader has the nodes' measurements. A call from another manager is never forwarded, since that might cause
  // a loop.
  const answer = outage === undefined && caller.kind !== 'node' ? await askLeader(options) : undefined;
  const { view } = store;
  const facts: Facts = {
    ...{ view, now: clock.now(), times: timesOf(view.cluster()), measured, sinceOf, wasExplained },
    explainUnmovable: (volume) => explainUnmovable({ view, now: clock.now() }, volume),
  };
  const health = answer ?? (await inSlices(assessHealth(view, facts, outage), clock, signal));
  return { ...health, leader_id: outage === undefined ? (group.status().leader ?? '') : '' };
}

function* assessHealth(view: StoreView, facts: Facts, outage: string | undefined): Steps<Omit<Health, 'leader_id'>> {
  const health = yield* healthOf(facts, outage);
  return outage === undefined ? { ...health, notes: [...(yield* findSpreadHints(view)), ...health.notes] } : health;
}

function outageOf(error: unknown): string {
  if (hasCode(error, 'QUORUM_LOST') || hasCode(error, 'RAFT_NO_QUORUM')) return messageOf(error);
  throw error;
}

/** Returns undefined if this manager is the leader, or if the leader has just been lost or runs an older version. */
async function askLeader({ leaderAddr, leaderLink }: HealthOptions): Promise<Health | undefined> {
  const addr = leaderAddr();
  if (addr === undefined) return undefined;
  try {
    return await leaderLink.call(addr, (leader) => unary(leader, 'GetHealth', {}, { timeoutMs: LEADER_TIMEOUT_MS }));
  } catch (error) {
    if (error instanceof SwarmError) return undefined;
    throw error;
  }
}
