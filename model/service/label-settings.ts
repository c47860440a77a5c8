/**
 * Settings of a service that stack files write as keys, and that the cluster stores as labels. So `swarm service` and
 * Docker's clients can set them too. All advice that names a key or its label is formatted here.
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
  QUORUM_LABEL,
  REHEARSE_LABEL,
  SHARED_PATHS_LABEL,
} from '../labels.js';
import { formatVolumeLabel, type VolumeSettingKey } from './field-labels.js';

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

/** The labels that have "off" where their keys have `false`. */
const SWITCH_KEYS: readonly string[] = ['x-alerts', 'x-exec', 'x-last-lines'] satisfies SettingKey[];

/**
 * For advice. It has both spellings, since a service need not come from a stack file, and since the reader of a status
 * or an alert is unknown.
 */
export function formatSetting(key: SettingKey | 'x-quorum', value: string | readonly string[]): string {
  const yaml = typeof value === 'string' ? value : `[${value.join(', ')}]`;
  const label = key === 'x-quorum' ? QUORUM_LABEL : SETTING_LABELS[key];
  const labelValue = SWITCH_KEYS.includes(key) ? 'off' : [value].flat().join(',');
  return `"${key}: ${yaml}" or the label ${shellQuote(`${label}=${labelValue}`)}`;
}

/** The same for a key of a volume, to follow "set" or "with". Its label is one of the service that mounts it. */
export const formatVolumeSetting = (key: VolumeSettingKey, value: string, volume: string): string =>
  `"${key}: ${value}" on the volume or the service label ${shellQuote(`${formatVolumeLabel(key, volume)}=${value}`)}`;

/** Matches exactly what the two functions above return. */
const SETTING_PATTERN =
  /"x-[a-z-]+: [^"]*"(?: on the volume)? or (the (?:service )?label (?:'[^']*'(?:\\''[^']*')*|\S*[^\s.,]))/g;

/**
 * Returns a text for a client of the Docker API, which ignores or rejects our keys. The spelling is chosen here, and not
 * where advice is written, because the leader writes most of it, often for several readers, and sends only text.
 */
export const toDockerSyntax = (text: string): string =>
  text.replace(SETTING_PATTERN, '$1 (in deploy.labels, or with --label-add)');
