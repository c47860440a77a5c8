/**
 * Restricts a user with the role `deploy` (a grant's holder) to the stacks that the grant names. The check is on what a
 * call writes, within its transaction, so it does not depend on the form of the request, and nothing can change between
 * the check and the write.
 */
import type { CallsOf } from '../../../model/access/table.js';
import type { ClusterApi } from '../../../model/cluster-api.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { rollbackTarget } from '../../../model/revision/stack-history.js';
import { changedHosts } from '../../../model/route/maintenance.js';
import { withAllRoutes } from '../../../model/route/service-routes.js';
import { isVariableValue } from '../../../model/variables/names.js';
import { MANAGERS } from '../../../model/volume/repository.js';
import { makeNetwork, makeServiceSpec, sameMessage } from '../../../proto/objects.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { Cluster, StackRevision } from '../../../proto/types.js';
import { resolveConfig, resolveSecret, resolveService } from '../../rules/objects/resolve.js';
import { nameOfValue } from '../../rules/objects/variables.js';
import { readSpec } from '../../rules/specs/service-writes.js';
import { resolveOrigin } from '../../rules/tasks/run-origin.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import { ofService } from '../../rules/validate/problem.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { confined } from './confined.js';
import { OwnStacks, type Named } from './own-stacks.js';

/**
 * Wraps the store so that it rejects changes outside the holder's stacks, and attaches the holder's confinement to
 * services and tasks.
 */
export function limitedTo(holder: Holder, store: Store): Store {
  return {
    view: store.view,
    watch: (listener) => store.watch(listener),
    update: (decide, options) =>
      store.update((view) => {
        const changes = decide(view);
        const own = new OwnStacks(view, holder);
        // A revision that records a stack's removal starts no tasks. A rollback to it, which would, is checked like any
        // other write.
        const isRemoval = changes.some(
          (one) => one.kind === 'stack_revision' && one.action === 'create' && one.object.removal,
        );
        for (const change of changes)
          if (isRemoval && change.kind === 'stack_revision') own.checkStack(change.object.stack);
          else checkChange(own, view, change);
        return changes.map((change) => confined(view, change, holder));
      }, options),
  };
}

function checkChange(own: OwnStacks, view: StoreView, change: StoreChange): void {
  const { action, kind, object } = change;
  if (kind === 'service_revision') return; // only written together with its service
  if (kind === 'variable_set') return checkOpenStack(own, object.id);
  if (kind === 'secret' && isVariableValue(object)) return checkOpenStack(own, nameOfValue(object).stack);
  if (kind === 'stack_revision') return checkRevision(own, view, object, action);
  if (kind === 'removed_object' && action === 'create') return own.checkStack(object.stack);
  if (kind === 'task' && object.run) return own.checkTask(object);
  if (kind === 'cluster' && changesOnlyMaintenance(view.cluster(), object))
    return changedHosts(view.cluster(), object).forEach((host) => own.checkSite(host));
  if (kind !== 'service' && kind !== 'secret' && kind !== 'config' && kind !== 'network')
    return own.refuse(`a change of a ${kind}`);
  const before: Named | undefined = view[`${kind}s`].get(object.id)?.spec;
  if (before) own.checkOwn(kind, before);
  // A secret or config loses its name while it waits for its removal.
  const isGoing = action === 'remove' || object.spec.name === '';
  if (!isGoing) {
    if (kind === 'service') {
      own.checkService(object.spec);
      own.checkWayBack(object);
    } else if (kind !== 'network') own.checkPayload(kind, object.spec, before);
    else if (!before) own.checkNetwork(object.spec);
  }
  own.checkUntouchedByAdmin(before ?? object.spec);
}

const changesOnlyMaintenance = (before: Cluster | undefined, after: Cluster): boolean =>
  sameMessage(before, { ...after, maintenance: before?.maintenance });

function checkOpenStack(own: OwnStacks, stack: string): void {
  own.checkStack(stack);
  own.checkUntouchedByAdmin({ name: '', labels: { [STACK_LABEL]: stack } });
}

function checkRevision(own: OwnStacks, view: StoreView, revision: StackRevision, action: StoreChange['action']): void {
  const { stack, services, rollback_on_failure } = revision;
  checkOpenStack(own, stack);
  if (action !== 'create') return;
  const fallback = rollback_on_failure ? rollbackTarget([...view.stackRevisions.byStack(stack), revision]) : undefined;
  for (const spec of [...services, ...(fallback?.services ?? [])]) own.checkService(spec);
}

type Check<Name extends keyof ClusterApi> = ClusterApi[Name] extends (request: infer Request, call: never) => unknown
  ? (request: Request, own: OwnStacks, view: StoreView) => void
  : never;

/** For calls that only write: the restricted store checks their writes, so the request needs no check. */
const byItsWrites = (): void => undefined;

function ofOwnRun({ id }: { id: string }, own: OwnStacks, view: StoreView): void {
  const task = view.tasks.get(id);
  if (task) own.checkOwn('service', { name: task.service_name, labels: task.service_labels });
}

const asStored = (view: StoreView, input: Parameters<typeof readSpec>[0]) => withStoredIds(view, readSpec(input));

/**
 * The checks that run before a call. Even a call that writes nothing may leak information, such as whether a secret has
 * the data that the caller has guessed. So may an error: that of a rejected route says what is wrong with its
 * certificate.
 */
export const REQUEST_CHECKS: { readonly [Name in CallsOf<'deploy'> | 'listBackups' | 'listBackupSets']: Check<Name> } =
  {
    createService: ({ spec }, own, view) => own.checkService(asStored(view, spec)),
    updateService: ({ ref, spec, rollback }, own, view) => {
      own.checkOwn('service', resolveService(view, ref).spec);
      if (!rollback) own.checkService(asStored(view, spec));
    },
    removeService: byItsWrites,
    promote: byItsWrites,
    setStopped: ({ refs }, own, view) => refs.forEach((ref) => own.checkOwn('service', resolveService(view, ref).spec)),
    prepareRun: ({ ref }, own, view) => own.checkOwn('service', resolveOrigin(view, ref).service.spec),
    followRun: ofOwnRun,
    endRun: ofOwnRun,
    deployStack: ({ stack, services, convert_folders }, own, view) => {
      own.checkStack(stack);
      if (convert_folders.length > 0) own.refuse('--convert-folders');
      for (const { spec } of services) own.checkService(ofService(spec?.name ?? '', () => asStored(view, spec)));
    },
    setStackVariables: ({ stack }, own) => checkOpenStack(own, stack),
    recoverObjects: ({ stack }, own) => own.checkStack(stack),
    commitFilesets: ({ stack }, own) => own.checkStack(stack),
    uploadFileset: ({ fileset }, own) => own.checkStack(fileset?.stack ?? ''),
    previewFileset: ({ fileset, volume }, own) => {
      own.checkStack(fileset?.stack ?? '');
      if (volume !== '') own.checkVolume(volume);
    },
    findProjectVolumes: ({ stack, names }, own) => {
      own.checkStack(stack);
      for (const name of names) own.checkVolume(name);
    },

    // A deploy begins with a preview, so a forbidden deploy is rejected before its first step.
    preview: ({ specs, networks, remove_services }, own, view) => {
      const services = specs.map(makeServiceSpec).map((spec) => ofService(spec.name, () => withAllRoutes(spec)));
      for (const spec of services) own.checkService(spec);
      for (const spec of networks) own.checkNetwork(makeNetwork({ spec }).spec);
      for (const name of remove_services) own.checkOwn('service', resolveService(view, name).spec);
      for (const spec of services) own.checkUntouchedByAdmin(spec);
    },
    // The call uses the registry credentials of these services.
    resolveImage: ({ services }, own, view) =>
      services.flatMap((name) => view.services.byName(name) ?? []).forEach(({ spec }) => own.checkOwn('service', spec)),

    createSecret: byItsWrites,
    updateSecret: ({ ref }, own, view) => own.checkOwn('secret', resolveSecret(view, ref).spec),
    removeSecret: byItsWrites,
    matchSecret: ({ ref }, own, view) => own.checkOwn('secret', resolveSecret(view, ref).spec),

    createConfig: byItsWrites,
    updateConfig: ({ ref }, own, view) => own.checkOwn('config', resolveConfig(view, ref).spec),
    removeConfig: byItsWrites,

    createNetwork: byItsWrites,
    removeNetwork: byItsWrites,
    setMaintenance: byItsWrites,
    findImageVolumes: () => undefined, // names no node, and a task of the image would reveal the same
    findListeners: () => undefined, // only names the programs that a published port would displace
    listBackups: ({ ref }, own) => {
      if (ref === MANAGERS || ref === '') own.refuse('a list of other backups than those of one volume');
    },
    listBackupSets: ({ stack }, own) => {
      if (stack === '') own.refuse('a list of other backup sets than those of one stack');
    },
  };
