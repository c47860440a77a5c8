/** Predicts whether the ingress network has addresses for a change. Pure. */
import type { Steps } from '../../lib/slices.js';
import { networkUses } from '../../model/health/networks.js';
import { hasVirtualIps, usesMesh } from '../../model/network/needs.js';
import type { ServicePreview } from '../../proto/gen/swarm/v1/ServicePreview.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { StoreView } from '../store/types.js';

/** Returns how many addresses would be missing. `previews`: those of `specs`, then those of removed services. */
export function* ingressShortage(
  view: StoreView,
  specs: readonly ServiceSpec[],
  previews: readonly ServicePreview[],
): Steps<number> {
  let needed = 0;
  for (const [at, { name, created_tasks, restarted_task_ids, stopped_tasks }] of previews.entries()) {
    const [spec, before] = [specs[at], view.services.byName(name)?.spec];
    if (spec && usesMesh(spec)) needed += created_tasks + ownAddresses(spec);
    if (before && usesMesh(before)) needed -= restarted_task_ids.length + stopped_tasks + ownAddresses(before);
  }
  if (needed <= 0) return 0;
  const use = (yield* networkUses(view)).find(({ network }) => network.spec.ingress);
  return use ? Math.max(0, use.used + needed - use.total) : 0;
}

const ownAddresses = ({ endpoint_spec }: ServiceSpec): number => Number(hasVirtualIps(endpoint_spec));
