/**
 * The set before an app upgrade may stop the upgraded service. Its old version then stays stopped until the new one
 * takes over, since what it wrote in between would be lost on the way back. Pure.
 */
import { getServiceImage, isSameImage } from '../../../model/app-upgrade/definition.js';
import { awaitsRehearsal } from '../../../model/app-upgrade/rehearsal.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import { getDesiredReplicas } from '../../../model/service/stopped.js';
import { isUpdatePaused } from '../../../model/service/update-state.js';
import { listRecordNames } from '../../../model/volume/host-folder.js';
import type { AppUpgradeGate, ContainerSpec, Service, Task, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** Returns the container that the service gets after the set with this id, if that has another image. */
export function findUpcomingContainer(view: StoreView, service: Service, setId: string): ContainerSpec | undefined {
  const { spec, app_upgrade: upgrade } = service;
  const isOfSet = (gate: AppUpgradeGate | null | undefined): boolean =>
    gate?.backup_id === setId && !awaitsRehearsal(gate);
  // Canaries and replicas are meant to have the old version beside the new one.
  if (isUpdatePaused(service) || spec.canary || (getDesiredReplicas(service) ?? 1) > 1) return undefined;
  if (isOfSet(upgrade?.gate) && upgrade && isSameImage(upgrade.image, getServiceImage(spec)))
    return spec.task_template.container_spec;
  const revision = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '').at(-1);
  if (!revision || !isRevisionInProgress(revision) || !isOfSet(revision.upgrade_gate)) return undefined;
  const next = revision.services.find(({ name }) => name === spec.name);
  const container = next && !next.canary ? next.task_template.container_spec : undefined;
  const image = upgrade?.backup_set === setId ? upgrade.former_image : getServiceImage(spec);
  if (!container || isSameImage(container.image, image)) return undefined;
  const login = revision.logins[spec.name];
  const { pull_options: stored } = spec.task_template.container_spec;
  return { ...container, pull_options: login ? { registry_auth: login } : stored };
}

/** Whether the record's pause keeps this task from starting. */
export function isPausedForUpgrade(view: StoreView, task: Task, { upgrade_pause: pause }: Volume): boolean {
  const service = pause && view.services.get(task.service_id);
  const upcoming = service && findUpcomingContainer(view, service, pause.set_id);
  return Boolean(upcoming) && !isSameImage(upcoming?.image ?? '', task.spec.container_spec.image);
}

export const findUpgradePause = (view: StoreView, task: Task): Volume | undefined =>
  listRecordNames(task)
    .flatMap((name) => [...view.volumes.byName(name)])
    .find((record) => isPausedForUpgrade(view, task, record));
