/** Shows the rules about volumes what the managers will decide: which volumes replicas share without `x-shared`. */
import { collectItems } from '../../lib/listing.js';
import type { ServiceSpec } from '../../proto/types.js';
import { isSoleUser, resolveSharing } from '../volume/binding.js';
import { decideSharedVolumes } from '../volume/default-sharing.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { fetchVolumeRecords } from './volume-context.js';

const hasReplicasOnVolume = (spec: ServiceSpec): boolean =>
  Boolean(spec.mode.replicated) &&
  listLocalVolumes(spec.task_template).some((source) => !isSoleUser(spec, source, buildFirstSlotTask(spec)));

/** Returns the changes as if their files had `x-shared` wherever replicas share a volume, before and after. */
export async function fetchChangesWithSharing<Changes extends ProposedChanges>(
  proposal: Changes,
  access: WarningRuleAccess,
): Promise<Changes> {
  if (!proposal.services.some(({ spec }) => hasReplicasOnVolume(spec))) return proposal;
  const { volumes } = await fetchVolumeRecords(access);
  const listed = await collectItems((await access.cluster.listServices({ filters: {} }, access.call)).services);
  const decisions = new Map(listed.map(({ service }) => [service.spec.name, service.shared_volumes]));
  const records = Map.groupBy(volumes, ({ name }) => name);
  const listRecords = (name: string) => records.get(name) ?? [];
  const services = proposal.services.map(({ spec, before }) => {
    const stored = before ? { spec: before, shared_volumes: decisions.get(spec.name) ?? [] } : undefined;
    return {
      spec: resolveSharing({ spec, shared_volumes: decideSharedVolumes(spec, stored, listRecords) }),
      before: stored ? resolveSharing(stored) : null,
    };
  });
  return { ...proposal, services };
}
