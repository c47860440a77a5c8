/**
 * Applies the default update order in `service create` and `service update`. The order says whether an update
 * or rollback starts the new task first or stops the old task first. The `draft` is the service's specification, as the
 * command's flags have changed it.
 */
import type { Command } from 'commander';
import {
  canOverlap,
  computeDefaultOrders,
  recordsUnsetParallelism,
  ROLLOUT_FIELDS,
  shouldDefaultToStartFirst,
  type RolloutField,
} from '../../../model/disruption/default-order.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { ensureRolloutConfig, type ServiceDraft } from '../../flags/draft.js';
import { createWarning } from '../../../model/warnings/warning.js';

const FLAG_PREFIXES = { update_config: 'update', rollback_config: 'rollback' } as const;

/**
 * Sets the order in `update_config` and `rollback_config` wherever the user has not chosen one. `previous` is the
 * specification before this command. Its orders count as chosen, unless `order_unset` says that they are only a
 * default.
 */
export function applyDefaultOrder(draft: ServiceDraft, command: Command, previous?: ServiceSpec): void {
  const { spec } = draft;
  const isGiven = (field: RolloutField): boolean =>
    command.getOptionValueSource(`${FLAG_PREFIXES[field]}Order`) === 'cli';
  const explicitFields = ROLLOUT_FIELDS.filter((field) => isGiven(field) || previous?.[field]?.order_unset === false);
  const specWithDefaults = computeDefaultOrders(spec, explicitFields);
  for (const field of ROLLOUT_FIELDS) {
    const config = specWithDefaults[field];
    if (config)
      Object.assign(ensureRolloutConfig(draft, FLAG_PREFIXES[field]), {
        order: config.order,
        order_unset: config.order_unset,
      });
  }
  // A stored parallelism may have been written, so only settings that this command creates are marked.
  const isParallelismUnset = !previous?.update_config && command.getOptionValueSource('updateParallelism') !== 'cli';
  if (isParallelismUnset && recordsUnsetParallelism(spec.update_config))
    ensureRolloutConfig(draft, 'update').parallelism_unset = true;

  // The rest applies only to an update of a service whose default was start-first. Start-first no longer fits if the
  // user now chooses stop-first for updates, or if two tasks of the service can no longer run at once (for example
  // because it now writes to a volume). In both cases, each start-first order that this command does not set becomes
  // stop-first, with a warning.
  if (!previous || !shouldDefaultToStartFirst(previous)) return;
  const mustStopFirst = isGiven('update_config') ? spec.update_config?.order === 'stop_first' : !canOverlap(spec);
  if (!mustStopFirst) return;
  for (const field of ROLLOUT_FIELDS.filter(
    (candidate) => !isGiven(candidate) && spec[candidate]?.order === 'start_first',
  )) {
    ensureRolloutConfig(draft, FLAG_PREFIXES[field]).order = 'stop_first';
    draft.warnings.push(
      createWarning(
        'order_now_stop_first',
        `${spec.name}: its ${FLAG_PREFIXES[field]}s now stop the old task first. If two tasks may run at once, use --${FLAG_PREFIXES[field]}-order start-first`,
      ),
    );
  }
}
