/**
 * Relays what the managers' dry run of a change (the `forecast`) says about its volumes and folders: a second database
 * server, older data, or separate copies. Only the managers have the datasets.
 */
import type { DataProblem } from '../../proto/gen/swarm/v1/DataProblem.js';
import { isSameMessage } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { listDirectoryMounts } from '../directories/directory.js';
import { hasSameDirectories } from '../directories/write-records.js';
import { fetchForecastOrEmpty } from '../service/forecast.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { listTmpfsVolumes } from '../volume/tmpfs.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { adoptWarnings, type Warning } from './warning.js';

export const toDataWarning = (text: Warning): DataProblem => ({ kind: 'warning', text });

export async function listDataDirectoryWarnings(
  { services, forecast }: ProposedChanges,
  access: WarningRuleAccess,
): Promise<Warning[]> {
  const changed = services.filter(({ spec, before }) => {
    const task = buildFirstSlotTask(spec);
    if (listTmpfsVolumes(task).length > 0) return true; // new constraints may separate the volume's users
    const hadDirectories = before !== null && listDirectoryMounts(buildFirstSlotTask(before)).length > 0;
    if (listDirectoryMounts(task).length === 0 && !hadDirectories) return false;
    return !(before && isSameMessage(pickDataFields(spec), pickDataFields(before)) && hasSameDirectories(spec, before));
  });
  const { dataProblems } =
    forecast ??
    (await fetchForecastOrEmpty(
      changed.map(({ spec }) => spec),
      access,
    ));
  return adoptWarnings(dataProblems.map(({ text }) => text));
}

/** These decide which directories the tasks get, and on how many nodes. */
const pickDataFields = ({ task_template, mode, autoscale, volumes, endpoint_spec }: ServiceSpec): object => ({
  ...{ mode, autoscale, volumes, endpoint_spec },
  mounts: task_template.container_spec.mounts,
  placement: task_template.placement,
});
