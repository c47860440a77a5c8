import type { ProposedReplicas } from '../../../model/dataset/split.js';
import { withSharing } from '../../../model/volume/default-sharing.js';
import { listPinningVolumes, warnAboutSharedHost } from '../../../model/warnings/shared-host.js';
import type { Warning } from '../../../model/warnings/warning.js';
import type { StoreView } from '../../store/types.js';

/** Warns of the change that makes replicas share a volume. Later releases are quiet, and `swarm status` has a note. */
export const listSharedHostWarnings = (
  view: StoreView,
  { specs, docker_services = [] }: Pick<ProposedReplicas, 'specs' | 'docker_services'>,
): Warning[] =>
  specs.flatMap((spec) => {
    const stored = view.services.byName(spec.name);
    const docker_semantics = stored?.docker_semantics ?? docker_services.includes(spec.name);
    const next = withSharing(view, stored, { spec, docker_semantics }, specs);
    const before = stored ? listPinningVolumes(stored) : [];
    const isNew = listPinningVolumes(next).some((source) => !before.includes(source));
    return (isNew && warnAboutSharedHost(next, view)) || [];
  });
