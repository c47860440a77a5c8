/** Applies the swarm's default for the update order to a service that flags describe. */
import type { Command } from 'commander';
import { hasDefault } from '../../../model/defaults.js';
import {
  canOverlap,
  ROLLOUTS,
  startingFirst,
  suitsStartFirst,
  type Rollout,
} from '../../../model/service/update-order.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { rollout, type Draft } from '../../flags/draft.js';

const PREFIXES = { update_config: 'update', rollback_config: 'rollback' } as const;

/** `before`: the service before this command. Its settings count as chosen, since they do not say who made them. */
export async function settleOrder(app: App, draft: Draft, command: Command, before?: ServiceSpec): Promise<void> {
  const { spec } = draft;
  const isGiven = (which: Rollout): boolean => command.getOptionValueSource(`${PREFIXES[which]}Order`) === 'cli';
  const isDefault = async (): Promise<boolean> => hasDefault(await app.cluster.getCluster({}), 'routed_start_first');
  const open = startingFirst(
    spec,
    ROLLOUTS.filter((which) => isGiven(which) || before?.[which]),
  );
  if (open.length > 0 && (await isDefault()))
    for (const which of open) rollout(draft, PREFIXES[which]).order = 'start_first';

  // The default ends when the user opts out for updates, or when the service gets data.
  if (!before || !suitsStartFirst(before)) return;
  const isApart = isGiven('update_config') ? spec.update_config?.order === 'stop_first' : !canOverlap(spec);
  const overlapping = ROLLOUTS.filter((which) => !isGiven(which) && spec[which]?.order === 'start_first');
  if (!isApart || overlapping.length === 0 || !(await isDefault())) return;
  for (const which of overlapping) {
    rollout(draft, PREFIXES[which]).order = 'stop_first';
    draft.warnings.push(
      `${spec.name}: its ${PREFIXES[which]}s now stop the old task first. If two tasks may run at once, use --${PREFIXES[which]}-order start-first`,
    );
  }
}
