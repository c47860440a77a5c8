/** Applies the swarm's default for the update order to a service that flags describe. */
import type { Command } from 'commander';
import {
  canOverlap,
  completeOrders,
  ROLLOUTS,
  suitsStartFirst,
  type RolloutField,
} from '../../../model/disruption/default-order.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { rollout, type Draft } from '../../flags/draft.js';

const PREFIXES = { update_config: 'update', rollback_config: 'rollback' } as const;

/** `before`: the service before this command. Its orders count as chosen, unless they say that they are not. */
export async function settleOrder(app: App, draft: Draft, command: Command, before?: ServiceSpec): Promise<void> {
  const { spec } = draft;
  const cluster = await app.cluster.getCluster({});
  const isGiven = (which: RolloutField): boolean => command.getOptionValueSource(`${PREFIXES[which]}Order`) === 'cli';
  const chosen = ROLLOUTS.filter((which) => isGiven(which) || before?.[which]?.order_unset === false);
  const completed = completeOrders(spec, chosen, { cluster });
  for (const which of ROLLOUTS) {
    const config = completed[which];
    if (config)
      Object.assign(rollout(draft, PREFIXES[which]), { order: config.order, order_unset: config.order_unset });
  }

  // The default ends when the user opts out for updates, or when the service gets data.
  if (!before || !suitsStartFirst(before, { cluster })) return;
  const isApart = isGiven('update_config') ? spec.update_config?.order === 'stop_first' : !canOverlap(spec, cluster);
  if (!isApart) return;
  for (const which of ROLLOUTS.filter((each) => !isGiven(each) && spec[each]?.order === 'start_first')) {
    rollout(draft, PREFIXES[which]).order = 'stop_first';
    draft.warnings.push(
      `${spec.name}: its ${PREFIXES[which]}s now stop the old task first. If two tasks may run at once, use --${PREFIXES[which]}-order start-first`,
    );
  }
}
