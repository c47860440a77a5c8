/**
 * Restricts a user with the role `deploy` to the stacks that this user may change. The user is called the "holder",
 * since the rights come with a credential that the user holds.
 *
 * The check is on what an API call writes to the cluster store, within its transaction. So it does not depend on the
 * form of the request, and nothing can change between the check and the write.
 */
import type { MethodsWithMinRole } from '../../../model/access/table.js';
import type { ClusterApi } from '../../../model/cluster-api.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { findRollbackTarget } from '../../../model/revision/stack-history.js';
import { listMaintenanceChanges } from '../../../model/route/maintenance.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import { isVariableSecret } from '../../../model/variables/names.js';
import { MANAGERS_VOLUME_ID } from '../../../model/volume/repository.js';
import { makeNetwork, makeServiceSpec, isSameMessage } from '../../../proto/objects.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { Cluster, StackRevision } from '../../../proto/types.js';
import { resolveConfig, resolveSecret, resolveService } from '../../rules/objects/resolve.js';
import { parseValueName } from '../../rules/objects/variables.js';
import { toValidatedSpec } from '../../rules/specs/service-writes.js';
import { resolveRunOrigin } from '../../rules/tasks/run-origin.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import { withServiceContext } from '../../rules/validate/errors.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { withConfinement } from './confinement.js';
import { StackAuthorizer, type LabeledName } from './stack-authorizer.js';

/**
 * Wraps the store so that it rejects changes outside the holder's stacks, and records the holder's rights (the
 * "confinement") in services and tasks, for nodes to check.
 */
export function createRestrictedStore(holder: GrantHolder, store: Store): Store {
  return {
    view: store.view,
    watch: (listener) => store.watch(listener),
    update: (decide, options) =>
      store.update((view) => {
        const changes = decide(view);
        const authorizer = new StackAuthorizer(view, holder);
        // A revision that records a stack's removal starts no tasks. A rollback to it, which would, is checked like any
        // other write.
        const isRemoval = changes.some(
          (change) => change.kind === 'stack_revision' && change.action === 'create' && change.object.removal,
        );
        for (const change of changes)
          if (isRemoval && change.kind === 'stack_revision') authorizer.checkStack(change.object.stack);
          else checkChange(authorizer, view, change);
        return changes.map((change) =>
          withConfinement(view, change, holder, (service) => authorizer.findStack(service)),
        );
      }, options),
  };
}

/**
 * Throws unless the holder may make this change. Besides the objects of their stacks, holders may write the stacks'
 * variables (`variable_set`, and the secrets with their values), the records that let a rollback recover a removed
 * object, one-off tasks (`run`), and the maintenance mode of their HTTP hosts.
 */
function checkChange(authorizer: StackAuthorizer, view: StoreView, change: StoreChange): void {
  const { action, kind, object } = change;
  if (kind === 'service_revision') return; // only written together with its service
  if (kind === 'variable_set') return checkStackWritable(authorizer, object.id);
  if (kind === 'stack_definition') return checkStackWritable(authorizer, object.stack);
  if (kind === 'stack_follow') return checkStackWritable(authorizer, object.id);
  if (kind === 'secret' && isVariableSecret(object))
    return checkStackWritable(authorizer, parseValueName(object).stack);
  if (kind === 'stack_revision') return checkRevision(authorizer, view, object, action);
  if (kind === 'removed_object' && action === 'create') return authorizer.checkStack(object.stack);
  if (kind === 'task' && object.run) return authorizer.checkTask(object);
  if (kind === 'cluster' && changesOnlyMaintenance(view.cluster(), object))
    return listMaintenanceChanges(view.cluster(), object).forEach((host) => authorizer.checkHostOwnership(host));
  if (kind !== 'service' && kind !== 'secret' && kind !== 'config' && kind !== 'network')
    return authorizer.throwAdminRequired(`a change of a ${kind}`);
  const before: LabeledName | undefined = view[`${kind}s`].get(object.id)?.spec;
  if (before) authorizer.checkOwnership(kind, before);
  // A secret or config that waits for its removal has an empty name.
  const isBeingRemoved = action === 'remove' || object.spec.name === '';
  if (!isBeingRemoved) {
    if (kind === 'service') {
      authorizer.checkService(object.spec);
      authorizer.checkRollbackTarget(object);
    } else if (kind !== 'network') authorizer.checkSecretOrConfig(kind, object.spec, before);
    else if (!before) authorizer.checkDeploy([], [object.spec]);
  }
  authorizer.checkStackUnprivileged(before ?? object.spec);
}

const changesOnlyMaintenance = (before: Cluster | undefined, after: Cluster): boolean =>
  isSameMessage(before, { ...after, maintenance: before?.maintenance });

/**
 * Throws unless the stack is the holder's and has no privileged service, that is, none to which an administrator has
 * given more rights than the holder has. `checkStackUnprivileged` expects an object of the stack, so it is given a
 * dummy with the stack's label.
 */
function checkStackWritable(authorizer: StackAuthorizer, stack: string): void {
  authorizer.checkStack(stack);
  authorizer.checkStackUnprivileged({ name: '', labels: { [STACK_LABEL]: stack } });
}

function checkRevision(
  authorizer: StackAuthorizer,
  view: StoreView,
  revision: StackRevision,
  action: StoreChange['action'],
): void {
  const { stack, services, rollback_on_failure } = revision;
  checkStackWritable(authorizer, stack);
  if (action !== 'create') return;
  const fallback = rollback_on_failure
    ? findRollbackTarget([...view.stackRevisions.byStack(stack), revision])
    : undefined;
  authorizer.checkDeploy([...services, ...(fallback?.services ?? [])]);
}

type RequestCheck<Name extends keyof ClusterApi> = ClusterApi[Name] extends (
  request: infer Request,
  call: never,
) => unknown
  ? (request: Request, authorizer: StackAuthorizer, view: StoreView) => void
  : never;

/** For calls that only write: the restricted store checks their writes, so the request needs no check. */
const checkedOnWrite = (): void => undefined;

/** Throws unless the one-off task with this id belongs to one of the holder's services. */
function checkOneOffTaskOwnership({ id }: { id: string }, authorizer: StackAuthorizer, view: StoreView): void {
  const task = view.tasks.get(id);
  if (task) authorizer.checkOwnership('service', { name: task.service_name, labels: task.service_labels });
}

const toStoredSpec = (view: StoreView, input: Parameters<typeof toValidatedSpec>[0]) =>
  withStoredIds(view, toValidatedSpec(input));

/**
 * The checks that run before a call. Even a call that writes nothing may leak information, such as whether a secret has
 * the data that the caller has guessed. An error may leak too: the error for a rejected HTTP route says what is wrong
 * with its certificate.
 *
 * In the names of the calls, a "run" is a one-off task of `swarm run`, and a "backup set" is the backup of a whole
 * stack.
 */
export const REQUEST_CHECKS: {
  readonly [Name in MethodsWithMinRole<'deploy'> | 'listBackups' | 'listBackupSets']: RequestCheck<Name>;
} = {
  createService: ({ spec }, authorizer, view) => authorizer.checkService(toStoredSpec(view, spec)),
  updateService: ({ ref, spec, rollback }, authorizer, view) => {
    authorizer.checkOwnership('service', resolveService(view, ref).spec);
    if (!rollback) authorizer.checkService(toStoredSpec(view, spec));
  },
  removeService: checkedOnWrite,
  promote: checkedOnWrite,
  setStopped: ({ refs }, authorizer, view) =>
    refs.forEach((ref) => authorizer.checkOwnership('service', resolveService(view, ref).spec)),
  prepareRun: ({ ref }, authorizer, view) =>
    authorizer.checkOwnership('service', resolveRunOrigin(view, ref).service.spec),
  followRun: checkOneOffTaskOwnership,
  endRun: checkOneOffTaskOwnership,
  deployStack: ({ stack, services, convert_folders }, authorizer, view) => {
    authorizer.checkStack(stack);
    if (convert_folders.length > 0) authorizer.throwAdminRequired('--convert-folders');
    authorizer.checkDeploy(
      services.map(({ spec }) => withServiceContext(spec?.name ?? '', () => toStoredSpec(view, spec))),
    );
  },
  getStackDefinition: ({ stack }, authorizer) => checkStackWritable(authorizer, stack),
  getBuildSecrets: ({ stack }, authorizer) => checkStackWritable(authorizer, stack),
  setStackVariables: ({ stack }, authorizer) => checkStackWritable(authorizer, stack),
  recoverObjects: ({ stack }, authorizer) => authorizer.checkStack(stack),
  commitFilesets: ({ stack }, authorizer) => authorizer.checkStack(stack),
  uploadFileset: ({ fileset }, authorizer) => authorizer.checkStack(fileset?.stack ?? ''),
  previewFileset: ({ fileset, volume }, authorizer) => {
    authorizer.checkStack(fileset?.stack ?? '');
    if (volume !== '') authorizer.checkVolume(fileset?.stack ?? '', volume);
  },
  findProjectVolumes: ({ stack, names }, authorizer) => {
    authorizer.checkStack(stack);
    for (const name of names) authorizer.checkVolume(stack, name);
  },
  controlStackFollow: ({ stack, action }, authorizer, view) => {
    checkStackWritable(authorizer, stack);
    if (action !== 'pause' && view.stackFollows.get(stack)?.spec.role === 'admin')
      authorizer.throwAdminRequired('a deploy from a branch whose commits have the role admin');
  },
  unfollowStack: ({ stack }, authorizer) => checkStackWritable(authorizer, stack),

  // A deploy begins with a preview, so a forbidden deploy is rejected before its first step.
  preview: ({ specs, networks, remove_services }, authorizer, view) => {
    const services = specs.map(makeServiceSpec).map((spec) => withServiceContext(spec.name, () => withAllRoutes(spec)));
    authorizer.checkDeploy(
      services,
      networks.map((spec) => makeNetwork({ spec }).spec),
    );
    for (const name of remove_services) authorizer.checkOwnership('service', resolveService(view, name).spec);
    for (const spec of services) authorizer.checkStackUnprivileged(spec);
  },
  resolveImage: ({ services }, authorizer, view) => checkLoginOwners(services, authorizer, view),

  createSecret: checkedOnWrite,
  updateSecret: ({ ref }, authorizer, view) => authorizer.checkOwnership('secret', resolveSecret(view, ref).spec),
  removeSecret: checkedOnWrite,
  matchSecret: ({ ref }, authorizer, view) => authorizer.checkOwnership('secret', resolveSecret(view, ref).spec),

  createConfig: checkedOnWrite,
  updateConfig: ({ ref }, authorizer, view) => authorizer.checkOwnership('config', resolveConfig(view, ref).spec),
  removeConfig: checkedOnWrite,

  createNetwork: checkedOnWrite,
  removeNetwork: checkedOnWrite,
  setMaintenance: checkedOnWrite,
  // The images need no check: the answer names no node, and a task of the image would reveal the same.
  findImageVolumes: ({ lookups }, authorizer, view) =>
    lookups.forEach(({ services }) => checkLoginOwners(services, authorizer, view)),
  findListeners: () => undefined, // only names the programs that have a port
  listBackups: ({ ref }, authorizer) => {
    if (ref === MANAGERS_VOLUME_ID || ref === '')
      authorizer.throwAdminRequired('a list of other backups than those of one volume');
  },
  listBackupSets: ({ stack }, authorizer) => {
    if (stack === '') authorizer.throwAdminRequired('a list of other backup sets than those of one stack');
  },
};

/** For a call that uses the registry credentials of these services. */
function checkLoginOwners(services: readonly string[], authorizer: StackAuthorizer, view: StoreView): void {
  for (const { spec } of services.flatMap((name) => view.services.byName(name) ?? []))
    authorizer.checkOwnership('service', spec);
}
