/** Warns in a plan if the users of a tmpfs volume cannot run on one node. */
import { formatShortList } from '../../../lib/short-list.js';
import { listTmpfsVolumes } from '../../../model/volume/tmpfs.js';
import { createWarning, type Warning } from '../../../model/warnings/warning.js';
import { toDataWarning } from '../../../model/warnings/data-directories.js';
import type { DataProblem } from '../../../proto/gen/swarm/v1/DataProblem.js';
import { makeService } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { findTmpfsGroup, type TmpfsGroup } from '../../rules/placement/tmpfs-group.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';

/** Returns one warning for each group that has one of these services. */
export function listTmpfsWarnings(
  view: StoreView,
  { specs, remove_services }: { specs: readonly ServiceSpec[]; remove_services: readonly string[] },
): DataProblem[] {
  const draft = createStoreDraft(view);
  const proposed = specs.map((spec) => {
    const id = view.services.byName(spec.name)?.id ?? `preview-${spec.name}`;
    return { ...makeService({ id, spec_version: { index: view.index + 1 } }), spec };
  });
  for (const service of proposed) draft.services.put(service);
  for (const name of remove_services) draft.services.remove(view.services.byName(name)?.id ?? '');
  const seenIds = new Set<string>();
  return proposed.flatMap((service): DataProblem[] => {
    const group = seenIds.has(service.id) ? undefined : findTmpfsGroup(service, draft);
    for (const member of group?.members ?? []) seenIds.add(member.service.id);
    return group?.isForcedApart ? [toDataWarning(describeSeparation(group))] : [];
  });
}

function describeSeparation({ members }: TmpfsGroup): Warning {
  const mounts = members.flatMap(({ next }) => [...new Set(listTmpfsVolumes(next))]);
  const shared = [...Map.groupBy(mounts, (name) => name)].flatMap(([name, users]) => (users.length > 1 ? name : []));
  const services = formatShortList(members.map(({ service }) => service.spec.name));
  return createWarning(
    'tmpfs_users_apart',
    `${services} share the tmpfs volume ${formatShortList(shared)}, but no node suits them all. They run on different nodes, and do not see each other's files. Change their constraints, reservations or host ports, or bring their data together with "swarm volume move"`,
  );
}
