import type { Command } from 'commander';
import type { ServiceSpec } from '../../proto/types.js';
import { ensureRolloutConfig, type ServiceDraft } from './draft.js';
import { isJob } from '../../model/service/mode.js';

/**
 * When a command turns on automatic image updates for a service (`auto_update`, a schedule, or "" for off), this
 * changes the update failure action from "pause" to "rollback", because nobody watches these updates. An explicit
 * --update-failure-action wins. `previous` is the specification before this command.
 */
export function applyAutoUpdateFailureAction(draft: ServiceDraft, command: Command, previous?: ServiceSpec): void {
  const { auto_update: schedule } = draft.spec;
  const isGiven = command.getOptionValueSource('updateFailureAction') === 'cli';
  if (schedule === '' || isJob(draft.spec) || (previous && previous.auto_update !== '')) return;
  const config = ensureRolloutConfig(draft, 'update');
  if (config.failure_action === 'pause' && !isGiven) config.failure_action = 'rollback';
}
