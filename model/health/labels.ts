/** The labels with which a service configures its alerts. */
import { nanosToMillis, type Millis } from '../../lib/clock.js';
import { parseDuration } from '../../lib/units.js';
import { createWarning, type Warning } from '../warnings/warning.js';
import type { ServiceSpec } from '../../proto/types.js';
import { ALERTS_LABEL } from '../labels.js';

export interface AlertSettings {
  isOff?: boolean;
  /** The names of the alert channels (receivers such as Slack or e-mail) that get the service's alerts. */
  channels?: readonly string[];
  /** How long a problem must last before an alert. Overrides the delays of all rules. */
  after?: Millis;
  /** With at least this many tasks, the service is not reported as having too few. */
  minTasks?: number;
}

interface LabelParser {
  expected: string;
  /** Returns undefined if the value is invalid. */
  read: (value: string) => AlertSettings | undefined;
}

const LABELS: ReadonlyMap<string, LabelParser> = new Map<string, LabelParser>([
  [
    ALERTS_LABEL,
    { expected: 'on or off', read: (value) => (/^(on|off)$/i.test(value) ? { isOff: /off/i.test(value) } : undefined) },
  ],
  [
    `${ALERTS_LABEL}.channel`,
    {
      expected: 'names of channels, separated by commas',
      read: (value) => (value === '' ? undefined : { channels: value.split(',').map((name) => name.trim()) }),
    },
  ],
  [
    `${ALERTS_LABEL}.after`,
    {
      expected: 'a duration such as 10m',
      read: (value) => {
        const after = parseDuration(value) ?? -1;
        return after < 0 ? undefined : { after: nanosToMillis(after) };
      },
    },
  ],
  [
    `${ALERTS_LABEL}.min-tasks`,
    {
      expected: 'a number from 1',
      read: (value) => (/^[1-9]\d*$/.test(value) ? { minTasks: Number(value) } : undefined),
    },
  ],
]);

/** An invalid label has no effect. */
export function parseAlertSettings({ labels }: ServiceSpec): AlertSettings {
  const settings: AlertSettings = {};
  for (const [name, { read }] of LABELS) {
    const value = labels[name];
    if (value !== undefined) Object.assign(settings, read(value.trim()));
  }
  return settings;
}

/** Returns a warning for each label that looks like an alert setting, but has no effect. */
export function listAlertLabelWarnings({ name: service, labels }: ServiceSpec): Warning[] {
  return Object.entries(labels).flatMap(([name, value]) => {
    if (!name.startsWith('swarm.alert')) return [];
    const label = LABELS.get(name);
    if (!label)
      return [
        createWarning(
          'unknown_alert_label',
          `${service}: the label ${name} has no effect. Alerts know ${[...LABELS.keys()].join(', ')}`,
        ),
      ];
    return label.read(value.trim())
      ? []
      : [
          createWarning(
            'invalid_alert_label',
            `${service}: the label ${name}=${value} has no effect: expected ${label.expected}`,
          ),
        ];
  });
}
