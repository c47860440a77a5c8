/**
 * Finds the changes that point a database to another folder of the anonymous volume that its slot keeps. No
 * specification names that volume, so the datasets have no uses of it for `rebind`. Pure.
 */
import { isRevisionHeldAtGate } from '../../../model/app-upgrade/state.js';
import { isSameDataFolder } from '../../../model/dataset/comparison.js';
import type { LeftData } from '../../../model/dataset/left-data.js';
import { toLocation } from '../../../model/dataset/reports.js';
import { listServiceWriters } from '../../../model/dataset/writers.js';
import { recognizeContainerServer } from '../../../model/directories/servers.js';
import { listSlotMounts, type TrackedMount } from '../../../model/directories/write-records.js';
import { readStackLabel } from '../../../model/labels.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { isKeptForNextTask, withKeptVolumes } from '../../../model/volume/anonymous.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { hasLocalData } from '../../../model/warnings/volume-context.js';
import { makeDatasetUse } from '../../../proto/blank.js';
import type { ServiceSpec, Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

export function findLeftAnonymousFolders(view: StoreView, spec: ServiceSpec): LeftData[] {
  const volumes = [...view.volumes.byOwner(spec.name)].filter(hasLocalData);
  if (volumes.length === 0) return [];
  const stored = view.services.byName(spec.name)?.spec;
  const served = findServedSpec(view, spec);
  const findings = volumes.flatMap((volume): LeftData | [] => {
    const [mount, present, former] = [spec, stored, served].map((each) => each && locateVolume(each, volume));
    if (!mount || !former || (present && mount.data_folder === present.data_folder)) return [];
    const { name } = spec;
    const use = { service: name, owner: name, target: former.target, node_id: volume.node_id, change_epoch: 1 };
    const left = {
      ...makeDatasetUse({ ...use, last_write: volume.updated_at, in_use: present?.data_folder === former.data_folder }),
      ...toLocation(former),
      database: '',
    };
    const hasOwnPath = recognizeContainerServer(spec.task_template.container_spec)?.chosenPath !== undefined;
    if (hasOwnPath && mount.data_folder === '' && former.data_folder !== '') return { kind: 'unmounted', spec, left };
    if (isSameDataFolder(mount, former)) return [];
    const isReturn = listServiceWriters(view, name).some((writer) => isSameDataFolder(writer, mount));
    return isReturn ? { kind: 'older', spec, mount, older: undefined, left } : { kind: 'empty', spec, mount, left };
  });
  return findings.slice(0, 1);
}

function locateVolume(spec: ServiceSpec, { name, anonymous }: Volume): TrackedMount | undefined {
  if (!anonymous || !isKeptForNextTask(spec, anonymous)) return undefined;
  const task = { ...buildFirstSlotTask(spec), anonymous_volumes: [{ name, target: anonymous.target }] };
  return listSlotMounts(withKeptVolumes(task)).find(({ volume }) => volume === name);
}

/** Returns the last version that has had a ready task. For a removed service, that is taken to be its last one. */
function findServedSpec(view: StoreView, { name, labels }: ServiceSpec): ServiceSpec | undefined {
  const service = view.services.byName(name);
  if (!service)
    return view.stackRevisions
      .byStack(readStackLabel(labels))
      .filter((revision) => revision.state !== 'applying' && !isRevisionHeldAtGate(revision))
      .flatMap(({ services }) => services)
      .findLast((each) => each.name === name);
  const ready = [...view.tasks.byService(service.id)].filter(({ running_since }) => running_since !== '');
  const versions = [...view.serviceRevisions.byService(service.id), { spec: service.spec, outcome: undefined }];
  const hasServed = ({ spec, outcome }: (typeof versions)[number]): boolean =>
    outcome === 'well' || ready.some((task) => isSameTaskTemplate(task.spec, spec.task_template));
  return (versions.findLast(hasServed) ?? versions[0])?.spec;
}
