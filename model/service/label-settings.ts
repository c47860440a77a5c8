/**
 * Settings of a service that stack files write as keys, and that the cluster stores as labels. So `swarm service` and
 * Docker's clients can set them too.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import { cleanPath } from '../host-paths/entries.js';
import {
  ALERTS_LABEL,
  BACKUP_EXCLUDE_LABEL,
  BACKUP_INCLUDE_LABEL,
  CACHE_LABEL,
  CONVERTS_DATA_LABEL,
  EXEC_LABEL,
  LAST_LINES_LABEL,
  MULTI_WRITER_LABEL,
  ON_LOSS_LABEL,
  REHEARSE_LABEL,
  SHARED_PATHS_LABEL,
} from '../labels.js';

export const SETTING_LABELS = {
  'x-alerts': ALERTS_LABEL,
  'x-backup-exclude': BACKUP_EXCLUDE_LABEL,
  'x-backup-include': BACKUP_INCLUDE_LABEL,
  'x-cache-volumes': CACHE_LABEL,
  'x-converts-data': CONVERTS_DATA_LABEL,
  'x-exec': EXEC_LABEL,
  'x-folders-on-loss': ON_LOSS_LABEL,
  'x-last-lines': LAST_LINES_LABEL,
  'x-multi-writer': MULTI_WRITER_LABEL,
  'x-rehearse': REHEARSE_LABEL,
  'x-shared-paths': SHARED_PATHS_LABEL,
} as const;

export type SettingKey = keyof typeof SETTING_LABELS;

/** Whether a label that lists mount targets has this one. Files may write "/data/" for "/data". */
export const isTargetListed = (label: string | undefined, target: string): boolean =>
  label?.split(',').some((listed) => listed.trim() !== '' && cleanPath(listed.trim()) === cleanPath(target)) ?? false;

/** For advice. It has both spellings, since a service need not come from a stack file. */
export function formatSetting(key: SettingKey, value: string | readonly string[]): string {
  const yaml = typeof value === 'string' ? value : `[${value.join(', ')}]`;
  return `"${key}: ${yaml}" or the label ${shellQuote(`${SETTING_LABELS[key]}=${[value].flat().join(',')}`)}`;
}
