/** Decides which filesets the managers must keep, and which of them a node may read. */
import { listFilesetRefs } from '../../../model/project/mounts.js';
import type { FilesetRef } from '../../../proto/gen/swarm/v1/FilesetRef.js';
import type { ServiceSpec, StackBackup, StackRevision } from '../../../proto/types.js';
import { computeProjectVersions } from '../../rules/objects/folder-versions.js';
import type { StoreView } from '../../store/types.js';

/**
 * Returns the filesets that a task, a service or a rollback may need, without duplicates. Those of services come first.
 */
export function listNeededFilesets(view: StoreView): FilesetRef[] {
  const specs = [
    ...[...view.services.values()].flatMap(({ spec, previous_spec }) => (previous_spec ? [spec, previous_spec] : spec)),
    ...[...view.stackRevisions.values()].flatMap(({ services }) => services),
    ...[...view.serviceRevisions.values()].map(({ spec }) => spec),
    ...[...view.stackBackups.values()].flatMap(listRestoredSpecs),
  ];
  const all = [
    ...specs.flatMap(({ labels, task_template }) => listFilesetRefs(labels, task_template)),
    ...[...view.stackRevisions.values()].flatMap((revision) => listFolderFilesets(revision)),
    ...[...view.tasks.values()].flatMap(({ service_labels, spec }) => listFilesetRefs(service_labels, spec)),
  ];
  return [...new Map(all.map((one) => [`${one.digest} ${one.stack}`, one])).values()];
}

/**
 * Returns the filesets of the folders that a revision mounts writable. Each such folder is kept in a volume. With
 * `volume`, returns only the filesets for that volume.
 */
const listFolderFilesets = (revision: StackRevision, volume?: string): FilesetRef[] =>
  revision.folders
    .filter((folder) => folder.volume === (volume ?? folder.volume))
    .flatMap(({ digest, former_digest }) => [digest, former_digest].filter(Boolean))
    .map((digest) => ({ stack: revision.stack, digest }));

/** Returns the specs that a running restore of a whole stack is going to deploy. */
const listRestoredSpecs = (record: StackBackup | undefined): ServiceSpec[] =>
  record?.operation?.services.map(({ spec }) => spec) ?? [];

/**
 * Whether the node needs the fileset: one of its tasks mounts it or another version of the same folder, or the
 * container in which the node restores a backup mounts it.
 */
export function mayReadFileset(view: StoreView, nodeId: string, { stack, digest }: FilesetRef): boolean {
  const restoring = [...view.volumes.values()].filter(
    ({ operation }) => operation?.node_id === nodeId && (operation.kind === 'restore' || operation.kind === 'test'),
  );
  /**
   * The specs of the services whose containers the node may start in order to restore a backup, or to test a restore.
   */
  const restoreContainerSpecs = restoring
    .flatMap((volume) => [volume, view.volumes.get(volume.operation?.backup?.volume_id ?? '')])
    .flatMap((volume) => (volume ? [volume.policy.backup?.service ?? '', ...volume.services] : []))
    .flatMap((name) => view.services.byName(name)?.spec ?? []);
  const stackRestoreContainerSpecs = restoring.flatMap(({ id, operation }) => {
    const record = view.stackBackups.get(operation?.stack ?? '');
    const restoringServiceName = record?.operation?.volumes.find((volume) => volume.id === id)?.policy.backup?.service;
    return listRestoredSpecs(record).filter(({ name }) => name === restoringServiceName);
  });
  const tasks = [...view.tasks.byNode(nodeId)];
  // The filesets of the writable folders that the node's tasks mount. All versions of such a folder count, because its
  // desired version may have changed again after the node was told.
  const folderVersions = computeProjectVersions(view, tasks).folders.flatMap((folder) => [
    { stack: folder.stack, digest: folder.version.digest },
    ...view.stackRevisions
      .byStack(folder.stack)
      .flatMap((revision) => listFolderFilesets(revision, folder.version.volume)),
  ]);
  return [
    ...folderVersions,
    ...tasks.flatMap(({ service_labels, spec }) => listFilesetRefs(service_labels, spec)),
    ...[...restoreContainerSpecs, ...stackRestoreContainerSpecs].flatMap(({ labels, task_template }) =>
      listFilesetRefs(labels, task_template),
    ),
  ].some((one) => one.stack === stack && one.digest === digest);
}
