/** Serves the request that shares something with a stack, or withdraws that (model/access/shares.ts). */
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { formatShortList } from '../../lib/short-list.js';
import { findShareRefusal, findShareRisk } from '../../model/access/share-risks.js';
import {
  coversShare,
  formatPathShare,
  getShareKey,
  getStoredShares,
  normalizeShare,
  parsePathShare,
  withStackShares,
} from '../../model/access/shares.js';
import { arePathsNested } from '../../model/directories/directory.js';
import { findHostFolder } from '../../model/directories/storage.js';
import { isRightsRefusal } from '../../model/follow/verdict.js';
import { isWithin } from '../../model/host-paths/binds.js';
import { cleanPath } from '../../model/host-paths/entries.js';
import { decodeConsent } from '../../model/questions/consent.js';
import { checkAnswered, createQuestion, type Question } from '../../model/questions/question.js';
import { validateStackName } from '../../model/stack/name.js';
import type { ShareWithStackRequest } from '../../proto/gen/swarm/v1/ShareWithStackRequest.js';
import type { Cluster, ServiceSpec, StackFollow } from '../../proto/types.js';
import { redactStackFollow } from '../rules/objects/redact.js';
import { planFollowUpdate, withRetry } from '../services/follows/record.js';
import type { Store, StoreChange, StoreView } from '../store/types.js';
import { StackAuthorizer } from '../access/roles/stack-authorizer.js';

/** Throws INVALID_FIELD, LIMIT_REACHED, SHARE_REFUSED, SHARE_NOT_FOUND, SHARE_IN_USE, and the question HOST_ACCESS. */
export async function shareWithStack(
  { store }: { store: Store },
  request: ShareWithStackRequest,
): Promise<{ items: string[]; retried: StackFollow | null }> {
  const stack = validateStackName(request.stack);
  const [added, removed] = [request.add.map(normalizeShare), request.remove.map(normalizeShare)];
  let retriedId = '';
  await store.update((view): StoreChange[] => {
    const cluster = must(view.cluster(), 'the cluster');
    const before = getStoredShares(cluster, stack);
    const object = withStackShares(cluster, stack, computeShares(stack, before, added, removed));
    checkLimits(object, stack);
    const gained = added.filter((share) => !coversShare(before, share));
    for (const share of gained) checkShareable(stack, share);
    checkUnused(view, object, stack);
    checkAnswered(
      gained.flatMap((share) => listQuestions(view, stack, share)),
      decodeConsent(request),
    );
    const follow = view.stackFollows.get(stack);
    const retries =
      added.length > 0 && follow && isRefused(follow) ? planFollowUpdate(view, withRetry(view, follow)) : [];
    retriedId = retries.length > 0 ? stack : '';
    return [{ action: 'update', kind: 'cluster', object }, ...retries];
  });
  const retried = store.view.stackFollows.get(retriedId);
  return { items: getStoredShares(store.view.cluster(), stack), retried: retried ? redactStackFollow(retried) : null };
}

const isRefused = ({ attempt }: StackFollow): boolean =>
  attempt?.state === 'failed' && isRightsRefusal(attempt.error_code);

function computeShares(stack: string, before: string[], added: string[], removed: string[]): string[] {
  const byKey = new Map([...before, ...added].map((share) => [getShareKey(share), share]));
  for (const share of new Set(removed.map(getShareKey)))
    if (!byKey.delete(share)) throw swarmError('SHARE_NOT_FOUND', { stack, share });
  return [...byKey.values()];
}

function checkLimits(cluster: Cluster, stack: string): void {
  if (getStoredShares(cluster, stack).length > limits.stack_shares_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of shares of a stack', limit: limits.stack_shares_max });
  if (cluster.shares.flatMap(({ items }) => items).length > limits.shares_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of shares of all stacks', limit: limits.shares_max });
}

function checkShareable(stack: string, share: string): void {
  const refusal = findShareRefusal(share);
  if (refusal === undefined) return;
  const why = `${refusal}. Let an administrator deploy the service that needs it, in a stack of its own`;
  throw swarmError('SHARE_REFUSED', { stack, share, why });
}

/**
 * A confined service would keep what is withdrawn, and its users could no longer change their stack to give it up. An
 * administrator's own service needs no share.
 */
function checkUnused(view: StoreView, next: Cluster, stack: string): void {
  const shared = view.stackFollows.get(stack)?.spec.shared ?? [];
  const listUses = (cluster: Cluster | undefined): string[] => {
    const holder = { id: '', name: '', role: 'deploy' as const, stacks: [stack], shared };
    const authorizer = new StackAuthorizer({ ...view, cluster: () => cluster }, holder);
    return authorizer
      .listStackServices(stack)
      .flatMap((service) => (service.confinement ? authorizer.listMissingForStored(service) : []))
      .map(({ subject, text }) => `${subject} ${text}`);
  };
  const uses = new Set(listUses(next)).difference(new Set(listUses(view.cluster())));
  if (uses.size > 0) throw swarmError('SHARE_IN_USE', { stack, uses: formatShortList([...uses]) });
}

function listQuestions(view: StoreView, stack: string, share: string): Question[] {
  const shared = parsePathShare(share);
  const risks = [findShareRisk(share), ...(shared?.isWritable ? listWriteRisks(view, shared.path) : [])];
  return risks.flatMap((risk) =>
    risk === undefined
      ? []
      : createQuestion('HOST_ACCESS', [share], `those who deploy the stack ${stack} could ${risk}`),
  );
}

function listWriteRisks(view: StoreView, folder: string): string[] {
  const targets = [...view.backupTargets.values()]
    .filter(({ spec: { address } }) => address.startsWith('/') && arePathsNested(cleanPath(address), folder))
    .map(({ spec }) => `delete the backups of the target ${spec.name}, in ${folder}`);
  return [...targets, ...[...view.services.values()].flatMap(({ spec }) => findServiceRisk(spec, folder) ?? [])];
}

/** The engine itself finds the folder of a volume with `o: bind`, so a node cannot keep it from following a link. */
function findServiceRisk({ name, task_template: { container_spec } }: ServiceSpec, folder: string): string | undefined {
  const paths = container_spec.mounts.flatMap((mount) => {
    const source = findHostFolder(mount);
    return source === undefined ? [] : { path: cleanPath(source), isVolume: mount.type === 'volume' };
  });
  const inside = paths.filter(({ path }) => isWithin(path, folder));
  const volume = inside.find(({ path, isVolume }) => isVolume && path !== folder);
  if (volume)
    return `replace ${volume.path} by a link, which the volume of ${name} would follow to any folder of the host`;
  const isRoot =
    container_spec.privileged ||
    container_spec.pid_mode === 'host' ||
    paths.some(({ path }) => findShareRefusal(formatPathShare({ path, isWritable: false })) !== undefined);
  return isRoot && inside[0] ? `change ${inside[0].path} of the service ${name}, which is root on its host` : undefined;
}
