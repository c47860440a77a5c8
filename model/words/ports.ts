/** Formats published ports as a stack file has them. A specification has one entry for each port of a range. */
import { isDeepStrictEqual } from 'node:util';
import type { PortConfig } from '../../proto/types.js';
import { formatInline, list, type SettingFormatter } from './formatters.js';

interface PortRange {
  first: PortConfig;
  count: number;
}

export const formatPorts: SettingFormatter<readonly PortConfig[]> = (ports) => list(formatRange)(groupRanges(ports));

function groupRanges(ports: readonly PortConfig[]): PortRange[] {
  const ranges: PortRange[] = [];
  for (const port of ports) {
    const range = ranges.at(-1);
    if (range && isDeepStrictEqual(port, getNextPort(range))) range.count++;
    else ranges.push({ first: port, count: 1 });
  }
  return ranges;
}

const getNextPort = ({ first, count }: PortRange): PortConfig => ({
  ...first,
  published_port: first.published_port && first.published_port + count,
  target_port: first.target_port + count,
});

/** Returns the range in Compose's short syntax, followed by the options that only the long syntax has. */
function formatRange({ first, count }: PortRange): string {
  const { host_ip, published_port, target_port, protocol, publish_mode, ...rest } = first;
  const formatNumbers = (start: number): string => (count > 1 ? `${start}-${start + count - 1}` : `${start}`);
  const address = host_ip.includes(':') ? `[${host_ip}]` : host_ip;
  const published = published_port ? formatNumbers(published_port) : '';
  const numbers = `${address && `${address}:`}${published}:${formatNumbers(target_port)}`.replace(/^:/, '');
  const more = formatInline({ mode: publish_mode === 'ingress' ? '' : publish_mode, ...rest });
  return `${numbers}${protocol === 'tcp' ? '' : `/${protocol}`}${more === '{}' ? '' : ` ${more}`}`;
}
