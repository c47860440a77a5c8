/** Formats secrets and configs for `ls` and `inspect --pretty`, as Docker shows them. */
import { parseTime, type Millis } from '../../lib/clock.js';
import type { Config, Secret } from '../../proto/types.js';
import { formatHumanDuration } from '../../lib/human.js';
import type { ListColumn } from './list.js';
import { joinLines } from './escape.js';

type SecretOrConfig = Secret | Config;
type ObjectKind = 'secret' | 'config';

export function buildSecretOrConfigColumns(kind: ObjectKind, now: Millis): readonly ListColumn<SecretOrConfig>[] {
  const formatAge = (time: string): string => `${formatHumanDuration(now - parseTime(time))} ago`;
  const driver: ListColumn<SecretOrConfig> = { key: 'Driver', header: 'DRIVER', value: getDriverName };
  return [
    { key: 'ID', header: 'ID', value: ({ id }) => id },
    { key: 'Name', header: 'NAME', value: ({ spec }) => spec.name },
    ...(kind === 'secret' ? [driver] : []),
    { key: 'CreatedAt', header: 'CREATED', value: ({ created_at: at }) => formatAge(at) },
    { key: 'UpdatedAt', header: 'UPDATED', value: ({ updated_at: at }) => formatAge(at) },
    {
      key: 'Labels',
      header: 'LABELS',
      value: ({ spec }) =>
        sortLabels(spec.labels)
          .map(([key, value]) => `${key}=${value}`)
          .join(','),
      extra: true,
    },
  ];
}

const getDriverName = ({ spec }: SecretOrConfig): string => ('driver' in spec ? (spec.driver?.name ?? '') : '');

const sortLabels = (map: Readonly<Record<string, string>>): [string, string][] =>
  Object.entries(map).sort(([a], [b]) => (a < b ? -1 : 1));

/** Returns the output of `inspect --pretty`. A secret's data is never available to clients. */
export function renderSecretOrConfigPretty(kind: ObjectKind, secretOrConfig: SecretOrConfig): string {
  const { id, spec, created_at: created, updated_at: updated } = secretOrConfig;
  const labelLines = sortLabels(spec.labels).map(([key, value]) => ` - ${key}${value ? `=${value}` : ''}`);
  const labelSection = labelLines.length > 0 ? ['Labels:', ...labelLines] : [];
  const templating = spec.templating
    ? [`Template driver:${kind === 'secret' ? '   ' : '\t'}${spec.templating.name}`]
    : [];
  const lines =
    kind === 'secret'
      ? [
          `ID:              ${id}`,
          `Name:              ${spec.name}`,
          ...labelSection,
          `Driver:            ${getDriverName(secretOrConfig)}`,
          ...templating,
          `Created at:        ${created}`,
          `Updated at:        ${updated}`,
        ]
      : [
          `ID:\t\t\t${id}`,
          `Name:\t\t\t${spec.name}`,
          ...labelSection,
          ...templating,
          `Created at:            \t${created}`,
          `Updated at:            \t${updated}`,
          'Data:',
        ];
  return joinLines(lines) + (kind === 'config' ? `${spec.data.toString('utf8')}\n` : '');
}
