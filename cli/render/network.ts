/** Networks as Docker lists them. */
import { getNetworkDriver, NETWORK_SCOPE } from '../../model/json/network.js';
import type { Network } from '../../proto/types.js';
import { shortenId } from '../../lib/human.js';
import type { ListColumn } from './list.js';

export function buildNetworkColumns(trunc: boolean): readonly ListColumn<Network>[] {
  return [
    { key: 'ID', header: 'NETWORK ID', value: ({ id }) => (trunc ? shortenId(id) : id) },
    { key: 'Name', header: 'NAME', value: ({ spec }) => spec.name },
    { key: 'Driver', header: 'DRIVER', value: getNetworkDriver },
    { key: 'Scope', header: 'SCOPE', value: () => NETWORK_SCOPE },
    { key: 'IPv4', header: 'IPV4', value: () => 'true', extra: true },
    { key: 'IPv6', header: 'IPV6', value: ({ spec }) => String(spec.ipv6_enabled), extra: true },
    { key: 'Internal', header: 'INTERNAL', value: ({ spec }) => String(spec.internal), extra: true },
    { key: 'Labels', header: 'LABELS', value: ({ spec }) => formatLabels(spec.labels), extra: true },
    { key: 'CreatedAt', header: 'CREATED AT', value: ({ created_at: at }) => formatGoTime(at), extra: true },
  ];
}

const formatLabels = (labels: Readonly<Record<string, string>>): string =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .sort()
    .join(',');

/** Returns a time as Go prints it. */
const formatGoTime = (time: string): string => time.replace(/^(\S+)T(\S+?)(?:\.0+)?Z$/, '$1 $2 +0000 UTC');
