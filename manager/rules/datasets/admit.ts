/** Keeps a task from starting without data that its service has served with. Pure. */
import { findLackedData, getDataEpoch, type LackedData } from '../../../model/dataset/admit.js';
import { getServiceMounts, keepsFiles } from '../../../model/dataset/service-mounts.js';
import { describeLackedData } from '../../../model/dataset/text.js';
import { listOwnUses, type DataUse } from '../../../model/dataset/use.js';
import { hasSameDirectories, isSameLocation, listWritableMounts } from '../../../model/directories/write-records.js';
import { formatConsentFlags } from '../../../model/questions/consent.js';
import type { Question } from '../../../model/questions/question.js';
import type { TaskError } from '../../../model/reasons.js';
import type { Service, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { askAboutLackedData } from './questions.js';

/** Returns the data for which the service's next tasks wait. */
export const findAwaitedData = (view: StoreView, service: Service): LackedData[] => findLackedData(view, service);

export const askAboutAwaitedData = (view: StoreView, service: Service): Question[] =>
  askAboutLackedData(view, service.spec, findAwaitedData(view, service));

/** Returns a text for each directory for which the service's next tasks wait. */
export function describeAwaitedData(view: StoreView, service: Service): string[] {
  const awaited = findAwaitedData(view, service);
  const flags = formatConsentFlags(askAboutLackedData(view, service.spec, awaited));
  return awaited.map((lacked) => describeLackedData({ view }, lacked, service.spec, flags));
}

const hasServiceDirectories = ({ spec }: Service, task: Task): boolean =>
  hasSameDirectories(spec, { ...spec, task_template: task.spec });

/**
 * A one-off command is exempt, since it works beside its service. So is an earlier version, whose directories the
 * orchestrator has chosen on purpose.
 */
export function findOlderDataError(task: Task, view: StoreView): TaskError | undefined {
  const service = task.run ? undefined : view.services.get(task.service_id);
  const [err] = service ? describeAwaitedData(view, service) : [];
  if (!service || !err || !hasServiceDirectories(service, task)) return undefined;
  return { err, reason_code: 'older_data' };
}

/**
 * Returns what the node needs to record the task's writes, and to check its start. The epoch is at least that of each
 * use that the managers know, so that it orders the task after them.
 */
export function getDataFields(task: Task, view: StoreView): Pick<Task, 'data_epoch' | 'former_name'> {
  const service = task.run ? undefined : view.services.get(task.service_id);
  const uses = service ? listOwnUses(view, service.spec.name) : [];
  if (!service || (uses.length === 0 && task.spec.container_spec.mounts.every(({ read_only }) => read_only)))
    return { data_epoch: 0, former_name: '' };
  return {
    data_epoch: Math.max(getDataEpoch(service), ...uses.map(({ start_epoch }) => start_epoch)),
    former_name: service.former_services[0]?.name ?? '',
  };
}

/**
 * Returns a directory of `old` that an automatic rollback leaves. The old task may yet become ready there, so it must
 * stop before the next one starts.
 */
export function findLeftDirectory(view: StoreView, service: Service, old: Task): DataUse | undefined {
  if (!service.gives_up_no_data || hasServiceDirectories(service, old)) return undefined;
  const [mounts, oldMounts] = [getServiceMounts(service.spec), listWritableMounts(old)];
  return listOwnUses(view, service.spec.name).find(
    (use) =>
      !use.is_cache &&
      use.given_up_epoch < old.data_epoch &&
      mounts.holdsData(use) &&
      oldMounts.some((mount) => isSameLocation(mount, use)) &&
      !mounts.all.some((mount) => keepsFiles(view, mount, use)),
  );
}
