/** Finds mounts of host folders that an earlier deploy has converted into volumes. Pure. */
import { parseTime } from '../../../lib/clock.js';
import { containsDirectory } from '../../../model/directories/directory.js';
import type { OlderDataMount } from '../../../model/directories/older-data.js';
import { listTrackedMounts } from '../../../model/directories/write-records.js';
import { listConvertedFolders, listConvertedMounts } from '../../../model/host-paths/conversion.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getNodeName } from '../../../model/node/name.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import { makeWriteRecord } from '../../../proto/blank.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';

/** The stack's history has a conversion before any task has run, and also for nodes without write records. */
export function findConvertedOriginals(view: StoreView, spec: ServiceSpec): OlderDataMount[] {
  const { name: service, labels } = spec;
  const history = view.stackRevisions.byStack(labels[STACK_LABEL] ?? '');
  return history.flatMap((revision) =>
    listConvertedFolders(revision).flatMap((folder) => {
      const { node_id, path, volume } = folder;
      // A later deploy may have stopped using the volume on purpose.
      const versions = history.flatMap(({ number, state, services }) =>
        number === revision.number || (number > revision.number && state === 'succeeded') ? services : [],
      );
      const last = versions.findLast(({ name }) => name === service);
      const hasData = [...view.volumes.byName(volume)].some(({ has_data }) => has_data);
      const [converted] = last && hasData ? listConvertedMounts(last, folder) : [];
      if (!converted) return [];
      const node = view.nodes.get(node_id);
      const record = makeWriteRecord({
        service,
        target: converted.target,
        volume,
        path: '/',
        is_project_folder: true,
        epoch: parseTime(revision.created_at),
        last_write: revision.created_at,
      });
      const newer = { ...record, node: node ? getNodeName(node) : '' };
      return listTrackedMounts(buildFirstSlotTask(spec))
        .filter((mount) => containsDirectory({ volume: '', path }, mount))
        .map((mount): OlderDataMount => ({
          service,
          mount,
          older: undefined,
          newer,
          evidence: 'served',
          isData: true,
        }));
    }),
  );
}
