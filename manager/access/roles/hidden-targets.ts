/** Keeps the addresses of backup targets out of every response and error of the control API, except for `admin`. */
import { hideTargetAddresses } from '../../../model/access/hidden-targets.js';
import { buildClusterMethods, type AnyMethod, type ClusterApi, type ClusterCall } from '../../../model/cluster-api.js';
import type { Store } from '../../store/types.js';

function maySeeAddresses({ caller, hidesTargetAddresses }: ClusterCall): boolean {
  if (hidesTargetAddresses) return false;
  if (caller.kind === 'user') return caller.holder.role === 'admin';
  return caller.kind === 'local' ? !caller.isReader : caller.kind === 'node' && caller.role === 'manager';
}

export const withHiddenTargetAddresses = (store: Pick<Store, 'view'>, api: ClusterApi): ClusterApi => ({
  ...api,
  ...buildClusterMethods(({ method }) => wrapMethod(store, api[method] as AnyMethod)),
});

function wrapMethod(store: Pick<Store, 'view'>, method: AnyMethod): AnyMethod {
  const hide = <Value>(value: Value): Value => hideTargetAddresses(value, store.view.backupTargets.values());
  const rethrow = (error: unknown): never => {
    if (error instanceof Error) error.message = hide(error.message);
    throw error;
  };
  return (request, call, sink) => {
    if (maySeeAddresses(call)) return method(request, call, sink);
    const hidingSink: typeof sink = sink && {
      write: (message) => sink.write(hide(message)),
      onDrain: (listener) => sink.onDrain(listener),
    };
    return method(request, call, hidingSink).then(hide, rethrow);
  };
}
