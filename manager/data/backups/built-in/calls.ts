/**
 * Lets the built-in target look like any other to the code that backs up and restores. There, a volume has one
 * repository. Here, it may have several, on its present and its former holders.
 */
import { parseTime } from '../../../../lib/clock.js';
import { hasCode, swarmError, SwarmError } from '../../../../lib/errors.js';
import { formatBackupSetRepositoryId } from '../../../../model/stack/backup.js';
import { BUILT_IN_TARGET } from '../../../../model/volume/built-in.js';
import type { ResticRepository, StoredBackup } from '../../../../model/volume/calls/backup.js';
import type { NodeCallName, NodeCallRequest, NodeCallResult } from '../../../../model/volume/calls/calls.js';
import { isUnknownRepository } from '../../../../model/volume/held.js';
import type { HeldRepository } from '../../../../proto/types.js';
import type { CallNode, NodeCallOptions } from '../../../access/tunnels/node-calls.js';
import { toDefaultBackupStore } from '../../../rules/volumes/default-backup-view.js';
import { formatNodeName } from '../../../rules/volumes/find.js';
import { fitTransaction } from '../../../store/transaction.js';
import type { Store } from '../../../store/types.js';
import { isNodeUp } from '../nodes.js';
import {
  buildFullnessWrites,
  buildSubjectWrites,
  hasLastGoodBackup,
  isHeld,
  isHolderUp,
  NO_SUBJECT,
  toDiscarded,
} from './records.js';
import { isBuiltInRepository, listUnknownFolders, toHeldRepository } from './target.js';

interface BuiltInCall {
  store: Store;
  callNode: CallNode;
  /** The node that runs restic. */
  nodeId: string;
  options: NodeCallOptions;
}

type CallHandlers = {
  [Name in NodeCallName]?: (
    call: BuiltInCall,
    request: NodeCallRequest<Name>,
  ) => Promise<NodeCallResult<Name>> | NodeCallResult<Name>;
};

/** A call without a handler goes to the repository that its request names in `held`. */
const HANDLERS: CallHandlers = {
  'target-list': ({ store: { view } }) => {
    const subjects = [...view.heldRepositories.values()].flatMap((record) =>
      isHeld(record) && record.volume_id !== NO_SUBJECT ? record.volume_id : [],
    );
    for (const { stack } of [...view.heldRepositories.values()].filter(isUnknownRepository))
      if (listUnknownFolders(view, formatBackupSetRepositoryId(stack)).length > 0)
        subjects.push(formatBackupSetRepositoryId(stack));
    return {
      repositories: [...new Set(subjects)].map((volumeId) => ({ clusterId: view.cluster()?.id ?? '', volumeId })),
    };
  },
  'archive-list': () => ({ parts: [] }),
  'backup-list': listBackups,
  'backup-store': storeBackup,
  'backup-summary': async (call, request) => {
    const { backups, ...pooled } = await listBackups(call, { ...request, withSuspect: true, isForBackup: true });
    return {
      ...pooled,
      snapshots: backups.length,
      stacks: listRecords(call, request.repository).flatMap(({ stack }) => stack || []),
    };
  },
  'backup-delete': async (call, { repository }) => {
    const discarded = () => call.store.view.heldRepositories.byVolume(repository.volumeId).map(toDiscarded);
    await call.store.update((view) => buildSubjectWrites(view, repository.volumeId, discarded()));
    return {};
  },
  'backup-restore': async (call, request) =>
    send(call, 'backup-restore', await locate(call, request, request.backup.snapshot)),
  'backup-read': async (call, request) => send(call, 'backup-read', await locate(call, request, request.snapshot)),
  'backup-extract': async (call, request) =>
    send(call, 'backup-extract', await locate(call, request, request.snapshot)),
  'backup-measure-logs': async (call, request) =>
    send(call, 'backup-measure-logs', await locate(call, request, request.snapshot)),
};

export const withBuiltInTarget =
  (store: Store, callNode: CallNode): CallNode =>
  async (nodeId, name, request, options) => {
    const handler = isForBuiltInTarget(request) ? HANDLERS[name] : undefined;
    if (handler) return handler({ store: toDefaultBackupStore(store), callNode, nodeId, options }, request);
    return callNode(nodeId, name, request, options).catch(async (error: unknown) => {
      // The repositories on that node have taken the room of a private copy.
      if (hasCode(error, 'FREEZE_OVER_BUDGET'))
        await store.update((view) => fitTransaction(buildFullnessWrites(view, nodeId, true)));
      throw error;
    });
  };

const isForBuiltInTarget = (request: NodeCallRequest<NodeCallName>): boolean =>
  'repository' in request
    ? isBuiltInRepository(request.repository)
    : 'target' in request && request.target.name === BUILT_IN_TARGET;

const send = <Name extends NodeCallName>(
  { callNode, nodeId, options }: BuiltInCall,
  name: Name,
  request: NodeCallRequest<Name>,
): Promise<NodeCallResult<Name>> => callNode(nodeId, name, request, options);

/** Returns those with backups, the current ones first, and the damaged ones last. */
function listRecords({ store: { view } }: BuiltInCall, { clusterId, volumeId }: ResticRepository): HeldRepository[] {
  if (clusterId !== view.cluster()?.id) return [];
  return view.heldRepositories
    .byVolume(volumeId)
    .filter(isHeld)
    .sort(
      (a, b) =>
        Number(a.retired_at !== '') - Number(b.retired_at !== '') || Number(a.is_damaged) - Number(b.is_damaged),
    );
}

/** Includes the unknown folders with the subject's name. Throws REPOSITORY_MISSING or HOLDER_AWAY if there is none. */
function requireReachableRecords(call: BuiltInCall, repository: ResticRepository): HeldRepository[] {
  const { view } = call.store;
  const unknown = repository.clusterId === view.cluster()?.id ? listUnknownFolders(view, repository.volumeId) : [];
  const records = [
    ...listRecords(call, repository),
    ...unknown.map((each) => ({ ...each, volume_id: repository.volumeId })),
  ];
  const reachable = records.filter((record) => isHolderUp(view, record));
  if (reachable.length > 0) return reachable;
  if (!records[0]) throw swarmError('REPOSITORY_MISSING', { address: `${BUILT_IN_TARGET} for ${repository.volumeId}` });
  throw swarmError('HOLDER_AWAY', { node: formatNodeName(view, records[0].node_id), detail: 'the node is down' });
}

/**
 * Returns the backups of all repositories whose holders are not down. Any failure among those fails the list, or a
 * restore would silently take an older backup. A damaged repository does not count once a later backup is elsewhere.
 */
async function listBackups(
  call: BuiltInCall,
  request: NodeCallRequest<'backup-list'>,
): Promise<NodeCallResult<'backup-list'>> {
  const { view } = call.store;
  if (request.isOnlyHeld) return send(call, 'backup-list', request);
  const records = request.isForBackup
    ? listRecords(call, request.repository).filter(({ node_id }) => isNodeUp(view, node_id))
    : requireReachableRecords(call, request.repository);
  let result: NodeCallResult<'backup-list'> = { backups: [] };
  for (const record of records) {
    try {
      const answer = await send(call, 'backup-list', { ...request, repository: toHeldRepository(view, record) });
      result = { ...result, ...answer, backups: [...answer.backups, ...result.backups] };
    } catch (error) {
      const isReplaced = record.is_damaged && !hasLastGoodBackup(view, record);
      // A holder can give a folder any name.
      const isUnproven = !record.is_created && records.length > 1;
      const isDispensable =
        (request.isForBackup === true || isReplaced || isUnproven) &&
        record.retired_at !== '' &&
        error instanceof SwarmError;
      if (!isDispensable || call.options.signal.aborted) throw error;
    }
  }
  const byTime = (a: StoredBackup, b: StoredBackup): number => parseTime(a.time) - parseTime(b.time);
  return records.length > 1 ? { ...result, backups: result.backups.sort(byTime) } : result;
}

/** Returns the request with the repository that has the snapshot. */
async function locate<Request extends NodeCallRequest<'backup-summary'>>(
  call: BuiltInCall,
  request: Request,
  snapshot: string,
): Promise<Request> {
  const { view } = call.store;
  const repositories = requireReachableRecords(call, request.repository).map((record) =>
    toHeldRepository(view, record),
  );
  const listing = { ...call, options: { signal: call.options.signal } };
  for (const repository of repositories) {
    if (repository === repositories.at(-1)) return { ...request, repository };
    const { backups } = await send(listing, 'backup-list', { repository, withSuspect: true, pool: request.pool });
    if (backups.some((backup) => backup.snapshot === snapshot)) return { ...request, repository };
  }
  return request;
}

/** Throws HOLDER_AWAY if the repository has lost its record since the backup began. */
async function storeBackup(
  call: BuiltInCall,
  request: NodeCallRequest<'backup-store'>,
): Promise<NodeCallResult<'backup-store'>> {
  const { store } = call;
  const { held, volumeId } = request.repository;
  const findRecord = () =>
    store.view.heldRepositories
      .byVolume(volumeId)
      .find(({ id, node_id }) => id === held?.id && node_id === held.nodeId);
  const requireRecord = (): HeldRepository => {
    const record = findRecord();
    if (record) return record;
    throw swarmError('HOLDER_AWAY', {
      node: formatNodeName(store.view, held?.nodeId ?? ''),
      detail: 'their repository is gone',
    });
  };
  const mark = (flag: 'is_created' | 'is_full'): Promise<void> =>
    store.update(() => {
      const record = requireRecord();
      return record[flag] ? [] : [{ action: 'update', kind: 'held_repository', object: { ...record, [flag]: true } }];
    });
  const { is_created, last_good } = requireRecord();
  try {
    const { backups, ...result } = await send(call, 'backup-store', { ...request, create: !is_created });
    await mark('is_created');
    // The first backup on a new holder is compared with those on the former one, to tell whether it has shrunk.
    return backups && (last_good ?? listRecords(call, request.repository).length === 1)
      ? { ...result, backups }
      : result;
  } catch (error) {
    if (hasCode(error, 'HOLDER_FULL')) await mark('is_full');
    throw error;
  }
}
