/** Shows the rules about volumes what the managers will decide: which volumes replicas share without `x-shared`. */
import { collectItems } from '../../lib/listing.js';
import type { ServiceSpec } from '../../proto/types.js';
import { isSoleUser, resolveSharing } from '../volume/binding.js';
import { decideSharing, type SharingFacts } from '../volume/default-sharing.js';
import { listLocalVolumes } from '../service/local-volumes.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { fetchVolumeRecords } from './volume-context.js';

const hasReplicasOnVolume = (spec: ServiceSpec): boolean =>
  Boolean(spec.mode.replicated) &&
  listLocalVolumes(spec.task_template).some((source) => !isSoleUser(spec, source, buildFirstSlotTask(spec)));

/** Returns the changes as if their files had `x-shared` wherever the managers decide that, before and after. */
export async function fetchChangesWithSharing<Changes extends ProposedChanges>(
  proposal: Changes,
  access: WarningRuleAccess,
): Promise<Changes> {
  if (!proposal.services.some(({ spec }) => hasReplicasOnVolume(spec))) return proposal;
  const { cluster, volumes } = await fetchVolumeRecords(access);
  const listed = await collectItems((await access.cluster.listServices({ filters: {} }, access.call)).services);
  const storedServices = new Map(listed.map(({ service }) => [service.spec.name, service]));
  const specs = new Map([...storedServices.values(), ...proposal.services].map(({ spec }) => [spec.name, spec]));
  const records = Map.groupBy(volumes, ({ name }) => name);
  const facts: SharingFacts = {
    cluster,
    listRecords: (name) => records.get(name) ?? [],
    listSpecs: () => specs.values(),
    hasDatabase: () => false, // only the managers know, and they refuse or ask where it matters
  };
  const services = proposal.services.map(({ spec, before }) => {
    // The Docker API asks for the warnings of a service that it has just created.
    const stored = storedServices.get(spec.name);
    const former = stored && { ...stored, spec: before ?? stored.spec };
    const desired = { spec, docker_semantics: stored?.docker_semantics ?? false };
    return {
      spec: resolveSharing(decideSharing(desired, former, facts)),
      before: before && former ? resolveSharing(former) : before,
    };
  });
  return { ...proposal, services };
}
