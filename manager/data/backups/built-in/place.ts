/** The first step of a backup to the built-in target: gives each volume, and the stack's sets, their repositories. */
import { MINUTE, parseTime, type Millis } from '../../../../lib/clock.js';
import { getErrorMessage, swarmError, SwarmError } from '../../../../lib/errors.js';
import { generateId } from '../../../../lib/id.js';
import { limits } from '../../../../lib/limits.js';
import { mapConcurrently } from '../../../../lib/map-concurrently.js';
import type { Random } from '../../../../lib/random.js';
import { makeHeldRepository } from '../../../../proto/stack-backup-objects.js';
import type { HeldRepository, Volume } from '../../../../proto/types.js';
import { formatNodeName } from '../../../rules/volumes/find.js';
import type { StoreChange, StoreView } from '../../../store/types.js';
import { isNodeUp } from '../nodes.js';
import { chooseHolders, isMisplaced, listHolderCandidates, listHolderRequests, type HolderRequest } from './holders.js';
import type { HolderCaller } from './list.js';
import { measureHolder } from './measure.js';
import { buildSubjectWrites, findSubjectStatus, listCurrentHolders, getLastGoodTime, toRetired } from './records.js';
import { computeSubjectSuffix, planBackupKey } from './target.js';

const KEY_BYTES = 32;

export interface RepositoryOrder {
  stack: string;
  volumes: readonly Volume[];
  withSets: boolean;
  /** Nobody waits for the backup. */
  isScheduled: boolean;
}

/** Throws HOLDER_AWAY. */
export async function placeRepositories(
  caller: HolderCaller & { random: Random },
  { stack, volumes, withSets, isScheduled }: RepositoryOrder,
): Promise<void> {
  const { store, clock, random } = caller;
  const { view } = store;
  const requests = listHolderRequests(view, stack, volumes, withSets);
  const holders = new HolderSurvey(caller);
  await holders.ask(requests.flatMap(({ subject }) => listCurrentHolders(view, subject)));
  const listSilentHolders = ({ subject }: HolderRequest): string[] =>
    listCurrentHolders(view, subject).filter((id) => !holders.rooms.has(id));
  for (const request of requests) {
    const [silent] = listSilentHolders(request).filter((id) => view.nodes.get(id));
    if (silent !== undefined && isScheduled && mayAwaitHolder(view, request, clock.now()))
      throw holders.explain(silent);
  }
  const unsettled = requests.filter(
    (request) => request.isOutgrown || listSilentHolders(request).length > 0 || isMisplaced(view, request),
  );
  await holders.ask(unsettled.flatMap((request) => listHolderCandidates(view, request, limits.holder_candidates_max)));
  await store.update(() => planBackupKey(view, () => Buffer.from(random.bytes(KEY_BYTES))));
  for (const request of requests) {
    const chosen = chooseHolders(view, request, holders.rooms);
    if (chosen.length === 0) throw holders.explain(request.dataNodes[0]?.id ?? '');
    for (const id of chosen.filter((each) => !listCurrentHolders(view, request.subject).includes(each)))
      holders.reserve(id, request.minBytes);
    const suffix = computeSubjectSuffix(view, request.subject);
    const create = (node_id: string): HeldRepository =>
      makeHeldRepository({ id: generateId(random) + suffix, volume_id: request.subject, stack, node_id });
    await store.update(() => {
      caller.signal.throwIfAborted();
      return buildPlacementWrites(view, request.subject, { chosen, create, now: clock.now() });
    });
  }
}

/** A holder that reboots is back before the retries end, and its repository then has all its history. */
function mayAwaitHolder(view: StoreView, { subject }: HolderRequest, now: Millis): boolean {
  const age = now - parseTime(findSubjectStatus(view, subject)?.last_good_at ?? '');
  return age < limits.default_backup_minutes * MINUTE + limits.holder_patience_ms;
}

/** Nobody has the password to repair a damaged repository. So it is retired for good, with what it still has. */
function buildPlacementWrites(
  view: StoreView,
  subject: string,
  { chosen, create, now }: { chosen: readonly string[]; create: (nodeId: string) => HeldRepository; now: Millis },
): StoreChange[] {
  const isDamaged = Boolean(findSubjectStatus(view, subject)?.damage);
  const isCurrent = ({ retired_at }: HeldRepository): boolean => retired_at === '';
  const stored = view.heldRepositories
    .byVolume(subject)
    .map((record) => (isDamaged && isCurrent(record) && record.is_created ? { ...record, is_damaged: true } : record));
  const usable = stored
    .filter(({ is_damaged }) => !is_damaged)
    .sort((a, b) => Number(isCurrent(b)) - Number(isCurrent(a)) || getLastGoodTime(b) - getLastGoodTime(a));
  const current = chosen.map((id) => usable.find(({ node_id }) => node_id === id) ?? create(id));
  const records = [...new Set([...stored, ...current])].map((record) =>
    current.includes(record) ? { ...record, retired_at: '' } : toRetired(record, now),
  );
  // Without its `content_id`, unchanged data is stored again.
  return buildSubjectWrites(view, subject, records, isDamaged ? { damage: '', content_id: '' } : {});
}

/** The room of the nodes that have answered. Each is asked once. */
class HolderSurvey {
  readonly rooms = new Map<string, number>();
  readonly #failures = new Map<string, string>();
  readonly #caller: HolderCaller;

  constructor(caller: HolderCaller) {
    this.#caller = caller;
  }

  async ask(nodeIds: readonly string[]): Promise<void> {
    const { store, signal } = this.#caller;
    const unasked = [...new Set(nodeIds)].filter(
      (id) => !this.rooms.has(id) && !this.#failures.has(id) && isNodeUp(store.view, id),
    );
    await mapConcurrently(unasked, limits.holder_candidates_max, async (id) => {
      try {
        this.rooms.set(id, (await measureHolder(this.#caller, id)).budget.roomBytes);
      } catch (error) {
        if (signal.aborted || !(error instanceof SwarmError) || error.code.startsWith('RAFT_')) throw error;
        this.#failures.set(id, getErrorMessage(error));
      }
    });
  }

  reserve(nodeId: string, bytes: number): void {
    this.rooms.set(nodeId, Math.max(0, (this.rooms.get(nodeId) ?? 0) - bytes));
  }

  explain(nodeId: string): Error {
    const detail = this.#failures.get(nodeId) ?? 'the node is not ready';
    return swarmError('HOLDER_AWAY', { node: formatNodeName(this.#caller.store.view, nodeId), detail });
  }
}
