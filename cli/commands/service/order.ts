/** Applies the swarm's default for the update order to a service that flags describe. */
import type { Command } from 'commander';
import { hasDefault } from '../../../model/defaults.js';
import { ROLLOUTS, startingFirst, suitsStartFirst, type Rollout } from '../../../model/service/update-order.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { rollout, type Draft } from '../../flags/draft.js';

const PREFIXES = { update_config: 'update', rollback_config: 'rollback' } as const;

/** `before`: the service before this command. Its settings count as chosen, since they do not say who made them. */
export async function settleOrder(app: App, draft: Draft, command: Command, before?: ServiceSpec): Promise<void> {
  const { spec } = draft;
  const isGiven = (which: Rollout): boolean => command.getOptionValueSource(`${PREFIXES[which]}Order`) === 'cli';
  const open = startingFirst(
    spec,
    ROLLOUTS.filter((which) => isGiven(which) || before?.[which]),
  );
  if (open.length > 0 && hasDefault(await app.cluster.getCluster({}), 'routed_start_first'))
    for (const which of open) rollout(draft, PREFIXES[which]).order = 'start_first';

  // The managers keep two writers off a volume, but not off a folder of the host.
  const writesFolder = spec.task_template.container_spec.mounts.some(
    ({ type, read_only }) => type === 'bind' && !read_only,
  );
  if (
    before &&
    suitsStartFirst(before) &&
    writesFolder &&
    spec.update_config?.order === 'start_first' &&
    !isGiven('update_config')
  )
    draft.warnings.push(
      `${spec.name}: its updates are start-first, so two tasks will write to its host folder at once. To avoid that, use --update-order stop-first --rollback-order stop-first`,
    );
}
