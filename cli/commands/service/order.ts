/** Applies the swarm's default update order (start-first or stop-first) in `service create` and `service update`. */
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

/**
 * `previous` is the specification before this command. Its orders count as explicitly chosen, unless `order_unset` is
 * true.
 */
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

  // The start-first default no longer applies once the user chooses stop-first for updates, or once the service has
  // data.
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
