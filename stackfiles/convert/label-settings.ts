import { formatDuration } from '../../lib/units.js';
import { ALERTS_LABEL } from '../../model/labels.js';
import { SETTING_LABELS } from '../../model/service/label-settings.js';
import type { ServiceConfig } from '../schema/service.js';

type DeployConfig = NonNullable<ServiceConfig['deploy']>;

/** Returns the labels that store the settings. A setting with its default value has no label. */
export function convertLabelSettings(deploy: DeployConfig): Record<string, string> {
  const toOff = (value: unknown): string | undefined => (value === false ? 'off' : undefined);
  const { after, min_tasks, channels } = typeof deploy['x-alerts'] === 'object' ? deploy['x-alerts'] : {};
  const labels = {
    [SETTING_LABELS['x-alerts']]: toOff(deploy['x-alerts']),
    [`${ALERTS_LABEL}.after`]: after === undefined ? undefined : formatDuration(after),
    [`${ALERTS_LABEL}.min-tasks`]: min_tasks?.toString(),
    [`${ALERTS_LABEL}.channel`]: channels?.join(','),
    [SETTING_LABELS['x-backup-exclude']]: deploy['x-backup-exclude']?.join(','),
    [SETTING_LABELS['x-backup-include']]: deploy['x-backup-include']?.join(','),
    [SETTING_LABELS['x-cache-volumes']]: deploy['x-cache-volumes']?.join(','),
    [SETTING_LABELS['x-converts-data']]: deploy['x-converts-data']?.toString(),
    [SETTING_LABELS['x-exec']]: toOff(deploy['x-exec']),
    [SETTING_LABELS['x-folders-on-loss']]: deploy['x-folders-on-loss'],
    [SETTING_LABELS['x-last-lines']]: toOff(deploy['x-last-lines']),
    [SETTING_LABELS['x-multi-writer']]: deploy['x-multi-writer']?.join(','),
    [SETTING_LABELS['x-rehearse']]: deploy['x-rehearse'] ? 'true' : undefined,
    [SETTING_LABELS['x-shared-paths']]: deploy['x-shared-paths']?.join(','),
  };
  return Object.fromEntries(
    Object.entries(labels).filter((entry): entry is [string, string] => entry[1] !== undefined),
  );
}
