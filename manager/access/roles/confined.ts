/** Notes on what a holder of `deploy` writes that it is theirs, so that nodes check its tasks (agent/task/confine.ts). */
import { CONFINEMENT_LEVEL } from '../../../model/features/table.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { Confinement } from '../../../proto/types.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import type { StoreChange, StoreView } from '../../store/types.js';

const VOLUME = 'volume:';

/** It is a copy of the holder's rights, so that tasks still start after the certificate has ended. */
export function confinementOf(view: StoreView, holder: Holder | undefined): Confinement | null {
  if (holder?.role !== 'deploy' || clusterLevel(view) < CONFINEMENT_LEVEL) return null;
  const volumes = holder.shared.flatMap((each) => (each.startsWith(VOLUME) ? each.slice(VOLUME.length) : []));
  return { holder: holder.name, volumes };
}

export function confined(view: StoreView, change: StoreChange, holder: Holder): StoreChange {
  if (change.kind === 'task' && change.action === 'create')
    return { ...change, object: { ...change.object, confinement: confinementOf(view, holder) } };
  if (change.kind !== 'service' || change.action === 'remove') return change;
  return { ...change, object: { ...change.object, confinement: confinementOf(view, holder) } };
}
