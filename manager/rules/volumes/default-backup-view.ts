/**
 * The store as default backups see it: each record has their policy, status and history in its usual fields, even where
 * they are secondary. So the code that makes and keeps them cannot change the state of an `x-backup`.
 */
import { findDefaultBackupPolicy, findStackBackupPolicy } from '../../../model/stack/backup.js';
import {
  mergeDefaultBackups,
  mergeDefaultSets,
  selectDefaultBackups,
  selectDefaultSets,
} from '../../../model/volume/secondary-backups.js';
import type { StackBackupPolicy } from '../../../proto/types.js';
import type { ReadonlyTable } from '../../store/object-table.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';

interface DefaultBackupView extends StoreView {
  readonly source: StoreView;
}

interface DefaultBackupStore extends Store {
  readonly source: Store;
}

export const isDefaultBackupView = (view: StoreView): view is DefaultBackupView => 'source' in view;

/** Returns the view with the records as they are stored. */
export const getSourceView = (view: StoreView): StoreView => (isDefaultBackupView(view) ? view.source : view);

const mapTable = <Row>(table: ReadonlyTable<Row>, select: (row: Row) => Row): ReadonlyTable<Row> => ({
  get size() {
    return table.size;
  },
  get(id) {
    const row = table.get(id);
    return row && select(row);
  },
  values: () => Iterator.from(table.values()).map(select),
});

export function toDefaultBackupView(view: StoreView): DefaultBackupView {
  if (isDefaultBackupView(view)) return view;
  const { volumes, stackBackups } = view;
  return {
    ...view,
    source: view,
    get index() {
      return view.index;
    },
    cluster: () => view.cluster(),
    volumes: Object.assign(mapTable(volumes, selectDefaultBackups), {
      byName: (name: string) => Iterator.from(volumes.byName(name)).map(selectDefaultBackups),
      byOwner: (service: string) => Iterator.from(volumes.byOwner(service)).map(selectDefaultBackups),
    }),
    stackBackups: mapTable(stackBackups, selectDefaultSets),
  };
}

/** Turns a change that was decided from the view of default backups into one of the stored record. */
export function toSourceChange(view: StoreView, change: StoreChange): StoreChange {
  const { volumes, stackBackups } = getSourceView(view);
  if (change.kind === 'volume') {
    const stored = volumes.get(change.object.id);
    return stored ? { ...change, object: mergeDefaultBackups(stored, change.object) } : change;
  }
  if (change.kind !== 'stack_backup') return change;
  const stored = stackBackups.get(change.object.id);
  return stored ? { ...change, object: mergeDefaultSets(stored, change.object) } : change;
}

/** Returns the store with the records as they are stored. */
export const getSourceStore = (store: Store | DefaultBackupStore): Store => ('source' in store ? store.source : store);

/** Its `watch` reports the records as they are stored. */
export function toDefaultBackupStore(base: Store): DefaultBackupStore {
  const store = getSourceStore(base);
  return {
    source: store,
    view: toDefaultBackupView(store.view),
    update: (decide, options) =>
      store.update((view) => decide(toDefaultBackupView(view)).map((change) => toSourceChange(view, change)), options),
    watch: (listener) => store.watch(listener),
  };
}

/** Returns the policy of the sets whose status the stack's record has in this view. */
export function findSetPolicy(view: StoreView, stack: string): StackBackupPolicy | undefined {
  const isSecondary = isDefaultBackupView(view) && view.source.stackBackups.get(stack)?.secondary;
  return (isSecondary ? findDefaultBackupPolicy : findStackBackupPolicy)(view.services.byStack(stack), view.cluster());
}
