/** Warns of second servers and of older data. Only the managers know enough for that. */
import { sameMessage } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { listDirectoryMounts } from '../directories/directory.js';
import { forecastOrNone } from '../service/forecast.js';
import { firstTaskOf } from '../volume/policy.js';
import type { Proposal, RuleAccess } from './proposal.js';

/** Older data that needs consent is left to the caller, which gets the managers' refusal, or asks before. */
export async function dataDirectoryWarnings({ services, forecast }: Proposal, access: RuleAccess): Promise<string[]> {
  const changed = services.filter(
    ({ spec, before }) =>
      listDirectoryMounts(firstTaskOf(spec)).length > 0 &&
      !(before && sameMessage(listMounts(spec), listMounts(before))),
  );
  const { dataProblems } =
    forecast ??
    (await forecastOrNone(
      changed.map(({ spec }) => spec),
      access,
    ));
  return dataProblems.flatMap(({ kind, text }) => (kind === 'older_data' ? [] : text));
}

const listMounts = ({ task_template }: ServiceSpec): object => task_template.container_spec.mounts;
